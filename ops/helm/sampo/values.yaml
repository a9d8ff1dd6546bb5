# The settings of the chart, under the names that they have in Bitnami's chart for etcd. Values that hold Kubernetes'
# own fields (affinity, tolerations, extraEnvVars ...) are given to the pods as they are, and may be templates.
#
# The chart rejects unknown names, except below global and within Kubernetes' own fields. An installation fails if a value
# asks for authentication, TLS for clients or a restore in vain; an upgrade only notes that. "helm template" counts as an
# installation. The notes are also in the annotation sampo/notes of the StatefulSet, because Helm hides those of a subchart.
#
# names.yaml lists the older names of Bitnami's chart that still count. Its volumePermissions needs the alias or the
# nameOverride etcd, and has no effect on OpenShift.

global:
  imageRegistry: ""
  imagePullSecrets: []
  defaultStorageClass: ""
  # auto: on OpenShift, leave the user and the groups to the platform. force: everywhere. disabled: nowhere.
  compatibility: {openshift: {adaptSecurityContext: auto}}

nameOverride: ""
fullnameOverride: ""
commonLabels: {}
commonAnnotations: {}
clusterDomain: cluster.local
# More objects to install
extraDeploy: []
# Unknown names that a parent chart reads itself, such as [tls, auth.user]. Only those about security or storage need this.
parentValues: []

# The image of ops/container/Containerfile. There is no public one: build it, and push it to a registry of yours.
# An image of etcd, as the values of a parent chart name it, gives way to these defaults.
image:
  registry: ""
  repository: sampo
  tag: "" # the version of the chart's appVersion
  digest: ""
  pullPolicy: IfNotPresent
  pullSecrets: []
  debug: false # more in the log

# The number of members: 3 or 5, or 1 for trying things out. Members join and leave by themselves when it changes, also by
# "kubectl scale".
replicaCount: 3

auth:
  rbac:
    # Clients need a user. A new cluster gets the user root. The older name "enabled" overrides this one.
    create: true
    rootPassword: "" # at random, in a secret
    existingSecret: ""
    existingSecretPasswordKey: "" # etcd-root-password
  token:
    enabled: true
    type: simple # or jwt
    signMethod: RS256
    ttl: 10m
    privateKey:
      filename: jwt-token.pem
      existingSecret: "" # at random, in a secret
  client:
    secureTransport: false
    useAutoTLS: false
    existingSecret: ""
    # Clients must show a certificate.
    enableAuthentication: false
    certFilename: cert.pem
    certKeyFilename: key.pem
    caFilename: "" # ca.crt
  # Members always encrypt what they tell each other, and refuse strangers: by a secret that they share, or by
  # certificates if there is an existingSecret.
  peer:
    secureTransport: false
    useAutoTLS: false
    existingSecret: ""
    enableAuthentication: false
    certFilename: cert.pem
    certKeyFilename: key.pem
    caFilename: "" # ca.crt
    # An existing secret with the key peer-secret, in place of the one that the chart makes. Tools that only render the
    # chart, such as Argo CD, need it.
    existingPeerSecret: ""

autoCompactionMode: "" # periodic or revision
autoCompactionRetention: ""
# Stops a client that fills the store, instead of all clients (docs/guides/quota.md).
protectQuota: false
initialClusterToken: etcd-cluster-k8s
logLevel: info
# The largest heap of the JVM, such as 2g. Without it, the heap may grow to half of the memory limit (docs/guides/sizing.md).
heap: ""
# A member that is cut off, or whose disk hangs, sends its clients to the others (docs/guides/impaired.md).
withdrawWhenImpaired: true
# The healthy pod with the highest priority leads. By the numbers of the pods, such as [2, 1, 0]; the default is 1.
leaderPriorities: []
# Pods that are learners serve all requests.
serveAsLearner: false

# Any other setting of a member, as a variable: ETCD_QUOTA_BACKEND_BYTES for --quota-backend-bytes. One of the
# chart's variables is replaced.
extraEnvVars: []
extraEnvVarsCM: ""
extraEnvVarsSecret: ""
command: []
args: []

updateStrategy:
  type: RollingUpdate
podManagementPolicy: Parallel # always, because members need each other to become ready
hostAliases: []
lifecycleHooks: {}
containerPorts:
  client: 2379
  peer: 2380
  # Health and metrics, without TLS
  metrics: 9090
podSecurityContext:
  enabled: true
  fsGroup: 1001
  fsGroupChangePolicy: OnRootMismatch
containerSecurityContext:
  enabled: true
  runAsUser: 1001
  runAsGroup: 1001
  runAsNonRoot: true
  privileged: false
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
  seccompProfile: {type: RuntimeDefault}
# A member needs at least 250m and 256Mi, for a small store and a light load. A CPU limit delays requests.
resources:
  requests: {cpu: 500m, memory: 1Gi}
  limits: {memory: 1Gi}

# Probes do not end a pod that waits or restores. Afterwards it must load its store within the two minutes of this probe.
livenessProbe:
  enabled: true
  initialDelaySeconds: 0
  periodSeconds: 10
  timeoutSeconds: 5
  successThreshold: 1
  failureThreshold: 12
readinessProbe:
  enabled: true
  initialDelaySeconds: 0
  periodSeconds: 5
  timeoutSeconds: 5
  successThreshold: 1
  failureThreshold: 3
# A member may have to read a large store, or to fetch it from another member.
startupProbe:
  enabled: true
  initialDelaySeconds: 0
  periodSeconds: 5
  timeoutSeconds: 5
  successThreshold: 1
  failureThreshold: 120
customLivenessProbe: {}
customReadinessProbe: {}
customStartupProbe: {}

extraVolumes: []
extraVolumeMounts: []
extraVolumeClaimTemplates: []
initContainers: []
sidecars: []
podAnnotations: {}
podLabels: {}
podAffinityPreset: "" # soft or hard
# For nodes. Different zones are preferred too, unless there are topologySpreadConstraints or a podAffinityPreset.
podAntiAffinityPreset: soft
nodeAffinityPreset: {type: "", key: "", values: []}
affinity: {}
nodeSelector: {}
tolerations: []
topologySpreadConstraints: []
terminationGracePeriodSeconds: 60
schedulerName: ""
priorityClassName: ""
runtimeClassName: ""
shareProcessNamespace: false
persistentVolumeClaimRetentionPolicy:
  enabled: false
  whenScaled: Retain
  whenDeleted: Retain

service:
  enabled: true
  type: ClusterIP
  clusterIP: ""
  ports: {client: 2379, peer: 2380, metrics: 9090}
  nodePorts: {client: ""}
  loadBalancerIP: ""
  loadBalancerClass: ""
  loadBalancerSourceRanges: []
  externalIPs: []
  externalTrafficPolicy: Cluster
  extraPorts: []
  annotations: {}
  sessionAffinity: None
  sessionAffinityConfig: {}
  headless: {annotations: {}}

persistence:
  enabled: true
  storageClass: "" # "-" for none
  annotations: {}
  labels: {}
  accessModes: [ReadWriteOnce]
  size: 8Gi
  selector: {}

networkPolicy:
  enabled: true
  # false: only pods with the label NAME-client: "true", where NAME is that of the StatefulSet
  allowExternal: true
  # false: the port of backups.endpoint stays open, and so does EKS Pod Identity if there is no backups.existingSecret.
  allowExternalEgress: true
  extraIngress: []
  extraEgress: []
  ingressNSMatchLabels: {}
  ingressNSPodMatchLabels: {}

metrics:
  enabled: false
  podAnnotations:
    prometheus.io/scrape: "true"
    prometheus.io/port: "{{ .Values.containerPorts.metrics }}"
  # Both need the Prometheus Operator.
  serviceMonitor: &monitor
    enabled: false
    namespace: ""
    interval: 30s
    scrapeTimeout: ""
    additionalLabels: {}
    relabelings: []
    metricRelabelings: []
  podMonitor: *monitor
  prometheusRule:
    enabled: false
    namespace: ""
    additionalLabels: {}
    # Sampo's alerts (files/alerts.yaml)
    defaultRules: true
    rules: []
  # A ConfigMap with files/dashboard.json, which Grafana's sidecar finds by its labels
  dashboard:
    enabled: false
    namespace: ""
    labels: {grafana_dashboard: "1"}

# Backups and a continuous archive that the members write (docs/guides/backups.md)
backups:
  url: "" # s3://bucket/prefix
  # Rejects an installation without an s3 url or a recipient, as values-production.yaml does.
  required: false
  continuous: true
  # Variables for the members: AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY, AWS_REGION, AWS_ENDPOINT_URL
  existingSecret: ""
  # The URL of a store other than Amazon's, in place of AWS_ENDPOINT_URL. The network policy opens its port.
  endpoint: ""
  # An empty value means the default of the flag --backup-interval, --backup-retention, --backup-keep and so on.
  interval: "" # 6h
  retention: "" # 48h
  keep: ""
  keepDaily: "" # 7
  keepWeekly: "" # 4
  delete: "" # false leaves retention to the bucket
  # A public key of age, or a list of them, to which all files are encrypted. See recovery.identitySecret.
  recipient: ""
  # Encryption by the store: AES256, aws:kms or aws:kms:dsse, and the id of a key
  sse: ""
  sseKmsKey: ""

# The ways back from a disaster (docs/guides/disasters.md)
recovery:
  # If no pod has data, the newest state at backups.url is restored. Pods wait if it is uncertain or cannot be read.
  automatic: true
  # The secret whose key "identity" has the private keys of encrypted backups. It need not exist before a restore.
  identitySecret: "" # NAME-identity, where NAME is that of the StatefulSet
  # Another state than the newest, for the next restore only: a time ("2030-01-01T14:01:00Z") or a revision, and the id
  # of a timeline, in quotes. A release with another name or namespace needs the timeline to take over the backups.
  restoreTo: ""
  timeline: ""
  # The current time, each time that you set these two or startFromSnapshot. They then count until the next recovery, even
  # if their state was restored before.
  declaredAt: ""
  # Restores the state that you have named although backups.url cannot be read or written, or records members that do not
  # respond. Newer writes there are lost.
  acceptLoss: false
  # After the loss of most volumes: a pod with data and the id of its cluster, such as sampo-2@cdf818194e3a8c32.
  # Append :ignore-silent if pods that do not respond are gone for good, and :accept-loss to give up newer writes that
  # only other pods or the backups have.
  continueFrom: ""
  # For a lost password: each pod that starts gives root the password of the secret.
  resetRootPassword: false

# A new cluster begins with a backup of Sampo or etcd from elsewhere. It is read only if no pod has data, and with
# backups.url only once.
startFromSnapshot:
  enabled: false
  # An s3:// URL, which is read with the variables of backups.existingSecret
  url: ""
  # Or a file in a claim. All pods mount it, so on several nodes it must be ReadOnlyMany or ReadWriteMany. Otherwise
  # restore with replicaCount 1, then switch this off, then raise replicaCount.
  existingClaim: ""
  snapshotFilename: ""

# Backups by a job, into a claim. None is restored automatically: see startFromSnapshot.
disasterRecovery:
  enabled: false
  cronjob:
    schedule: "*/30 * * * *"
    historyLimit: 1
    # The number of backups that are kept, besides those with a higher revision than the cluster has
    snapshotHistoryLimit: 3
    snapshotsDir: /snapshots
    podAnnotations: {}
    podLabels: {}
    resources:
      requests: {cpu: 100m, memory: 384Mi}
      limits: {memory: 384Mi}
    nodeSelector: {}
    tolerations: []
    serviceAccountName: ""
    command: []
  pvc:
    existingClaim: ""
    size: 2Gi
    accessModes: [ReadWriteOnce]
    storageClassName: ""
    subPath: ""

serviceAccount:
  create: true
  name: ""
  annotations: {}
  labels: {}

pdb:
  create: true
  minAvailable: ""
  maxUnavailable: "" # 1, unless there is a minAvailable
  unhealthyPodEvictionPolicy: "" # AlwaysAllow, so that a cluster without a quorum blocks no drain
