---
apiVersion: v1
kind: PersistentVolume
metadata: {name: "@NAME@"}
spec:
  storageClassName: local
  capacity: {storage: 8Gi}
  accessModes: [ReadWriteOnce]
  local: {path: "@RUN@/volumes/@NAME@"}
  nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [node]}]}]}}
