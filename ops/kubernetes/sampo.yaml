# A cluster of three members in Kubernetes.
#
#   kubectl create secret generic sampo --from-literal=peer-secret="$(openssl rand -hex 32)"
#   kubectl apply -f ops/kubernetes/sampo.yaml
#   kubectl scale statefulset sampo --replicas=5
#
# The image is that of ops/package --image, in a registry of yours. ops/helm/sampo is a chart with many settings.
#
# The first three pods begin the cluster. Every other pod adds itself (--initial-cluster-state=auto), and
# removes itself when the StatefulSet gets fewer replicas (--leave-on-scale-in).
apiVersion: v1
kind: Service
metadata:
  name: sampo
spec:
  selector: {app: sampo}
  ports:
    - {name: client, port: 2379}
---
# The names of the pods. Members find each other by them before they are ready.
apiVersion: v1
kind: Service
metadata:
  name: sampo-peers
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: sampo}
  ports:
    - {name: client, port: 2379}
    - {name: peer, port: 2380}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: sampo
---
# A pod that is stopped asks whether it will come back.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: sampo
rules:
  - apiGroups: [apps]
    resources: [statefulsets]
    resourceNames: [sampo]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: sampo
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: sampo}
subjects:
  - {kind: ServiceAccount, name: sampo}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: sampo
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: sampo}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: sampo
spec:
  replicas: 3
  serviceName: sampo-peers
  # The first pods need each other to become ready.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app: sampo}
  template:
    metadata:
      labels: {app: sampo}
    spec:
      serviceAccountName: sampo
      terminationGracePeriodSeconds: 60
      securityContext: {fsGroup: 1001} # the user of the image
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {app: sampo}
      containers:
        - name: sampo
          image: sampo
          command: [/opt/sampo/ops/sampo, server]
          args:
            - --name=$(POD_NAME)
            - --data-dir=/var/lib/sampo
            - --listen-client-urls=http://0.0.0.0:2379
            - --advertise-client-urls=http://$(POD_NAME).sampo-peers:2379
            - --listen-peer-urls=http://0.0.0.0:2380
            - --initial-advertise-peer-urls=http://$(POD_NAME).sampo-peers:2380
            - --initial-cluster=sampo-0=http://sampo-0.sampo-peers:2380,sampo-1=http://sampo-1.sampo-peers:2380,sampo-2=http://sampo-2.sampo-peers:2380
            - --initial-cluster-state=auto
            - --leave-on-scale-in
            - --peer-secret-file=/etc/sampo/peer-secret
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
          ports:
            - {name: client, containerPort: 2379}
            - {name: peer, containerPort: 2380}
          resources:
            requests: {cpu: 500m, memory: 1536Mi}
            limits: {memory: 1536Mi}
          startupProbe:
            httpGet: {path: "/livez?exclude=disk", port: client}
            periodSeconds: 5
            failureThreshold: 120
          livenessProbe:
            httpGet: {path: "/livez?exclude=disk", port: client}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 12
          readinessProbe:
            httpGet: {path: /readyz, port: client}
            periodSeconds: 5
            timeoutSeconds: 5
          volumeMounts:
            - {name: data, mountPath: /var/lib/sampo}
            - {name: secret, mountPath: /etc/sampo, readOnly: true}
      volumes:
        - name: secret
          secret: {secretName: sampo, defaultMode: 0400}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources: {requests: {storage: 10Gi}}
