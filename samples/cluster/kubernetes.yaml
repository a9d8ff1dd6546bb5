# The shop on Kubernetes (docs/guides/pekko-cluster.md). Its settings are in src/main/resources/kubernetes.conf.
#
#   kubectl create secret generic shop --from-literal=peer-secret="$(openssl rand -hex 32)"
#   kubectl apply -f samples/cluster/kubernetes.yaml

# For callers: all nodes that are ready.
apiVersion: v1
kind: Service
metadata:
  name: shop
spec:
  selector: {app: shop}
  ports:
    - {name: http, port: 80, targetPort: http}
---
# The host names of the members. They must find each other before any pod can be ready.
apiVersion: v1
kind: Service
metadata:
  name: shop-members
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: shop, role: member}
  ports:
    - {name: peer, port: 2380}
---
# Two members are the quorum.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: shop-members
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: shop, role: member}
---
# The three nodes that each run a member. Scale the Deployment instead of this.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: shop
spec:
  replicas: 3
  serviceName: shop-members
  # The first pod is never ready alone, so the default order would never start the second.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app: shop, role: member}
  template:
    metadata:
      labels: {app: shop, role: member}
    spec:
      terminationGracePeriodSeconds: 60
      automountServiceAccountToken: false
      securityContext: {fsGroup: 1001} # the user of the image
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {app: shop, role: member}
      containers:
        - name: shop
          image: shop:1
          ports:
            - {name: http, containerPort: 8080}
            - {name: management, containerPort: 7626}
          resources:
            requests: {cpu: 200m, memory: 1Gi}
            limits: {memory: 1Gi}
          startupProbe:
            tcpSocket: {port: http}
            periodSeconds: 2
            failureThreshold: 150
          readinessProbe:
            httpGet: {path: /ready, port: management}
            periodSeconds: 5
            timeoutSeconds: 5
          # Independent of Sampo: restarts do not bring a quorum back.
          livenessProbe:
            httpGet: {path: /alive, port: management}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 12
          # The Service stops sending requests before the node gets SIGTERM.
          lifecycle: {preStop: {sleep: {seconds: 5}}}
          volumeMounts:
            - {name: data, mountPath: /var/lib/shop}
            - {name: secret, mountPath: /etc/shop, readOnly: true}
      volumes:
        - name: secret
          secret: {secretName: shop, defaultMode: 0440}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources: {requests: {storage: 8Gi}}
---
# Further nodes, which are only clients of the members, and have no volume.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: shop-clients
spec:
  replicas: 2
  strategy:
    rollingUpdate: {maxSurge: 1, maxUnavailable: 0}
  selector:
    matchLabels: {app: shop, role: client}
  template:
    metadata:
      labels: {app: shop, role: client}
    spec:
      terminationGracePeriodSeconds: 60
      automountServiceAccountToken: false
      securityContext: {fsGroup: 1001} # the user of the image
      containers:
        - name: shop
          image: shop:1
          ports:
            - {name: http, containerPort: 8080}
            - {name: management, containerPort: 7626}
          resources:
            requests: {cpu: 200m, memory: 1Gi}
            limits: {memory: 1Gi}
          startupProbe:
            tcpSocket: {port: http}
            periodSeconds: 2
            failureThreshold: 150
          readinessProbe:
            httpGet: {path: /ready, port: management}
            periodSeconds: 5
            timeoutSeconds: 5
          livenessProbe:
            httpGet: {path: /alive, port: management}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 12
          lifecycle: {preStop: {sleep: {seconds: 5}}}
          volumeMounts:
            - {name: secret, mountPath: /etc/shop, readOnly: true}
      volumes:
        - name: secret
          secret: {secretName: shop, defaultMode: 0440}
