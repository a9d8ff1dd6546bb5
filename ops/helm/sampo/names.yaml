# The names of all values, for templates/_names.tpl. A schema cannot check them: it does not know whether the chart has a
# parent, which keeps values of its own among them, and its errors do not say what to do.

# The names in each group. Nothing is checked below a name that is no group.
groups:
  ".": [enabled, global, nameOverride, fullnameOverride, commonLabels, commonAnnotations, clusterDomain, extraDeploy,
    image, replicaCount, auth, autoCompactionMode, autoCompactionRetention, initialClusterToken, logLevel,
    withdrawWhenImpaired, serveAsLearner, protectQuota, leaderPriorities, heap, extraEnvVars, extraEnvVarsCM,
    extraEnvVarsSecret, command, args, updateStrategy, podManagementPolicy, hostAliases, lifecycleHooks, containerPorts,
    podSecurityContext, containerSecurityContext, resources, livenessProbe, readinessProbe, startupProbe,
    customLivenessProbe, customReadinessProbe, customStartupProbe, extraVolumes, extraVolumeMounts,
    extraVolumeClaimTemplates, initContainers, sidecars, podAnnotations, podLabels, podAffinityPreset,
    podAntiAffinityPreset, nodeAffinityPreset, affinity, nodeSelector, tolerations, topologySpreadConstraints,
    terminationGracePeriodSeconds, schedulerName, priorityClassName, runtimeClassName, shareProcessNamespace,
    persistentVolumeClaimRetentionPolicy, service, persistence, networkPolicy, metrics, backups, recovery,
    startFromSnapshot, disasterRecovery, serviceAccount, pdb, parentValues]
  image: [registry, repository, tag, digest, pullPolicy, pullSecrets, debug]
  auth: [rbac, token, client, peer]
  auth.rbac: [create, rootPassword, existingSecret, existingSecretPasswordKey, enabled]
  auth.token: [enabled, type, signMethod, ttl, privateKey]
  auth.token.privateKey: [filename, existingSecret]
  auth.client: [secureTransport, useAutoTLS, existingSecret, enableAuthentication, certFilename, certKeyFilename,
    caFilename]
  auth.peer: [secureTransport, useAutoTLS, existingSecret, enableAuthentication, certFilename, certKeyFilename,
    caFilename, existingPeerSecret]
  nodeAffinityPreset: [type, key, values]
  persistentVolumeClaimRetentionPolicy: [enabled, whenScaled, whenDeleted]
  service: [enabled, type, clusterIP, ports, nodePorts, loadBalancerIP, loadBalancerClass, loadBalancerSourceRanges,
    externalIPs, externalTrafficPolicy, extraPorts, annotations, sessionAffinity, sessionAffinityConfig, headless]
  service.ports: [client, peer, metrics]
  service.nodePorts: [client]
  service.headless: [annotations]
  persistence: [enabled, storageClass, annotations, labels, accessModes, size, selector]
  networkPolicy: [enabled, allowExternal, allowExternalEgress, extraIngress, extraEgress, ingressNSMatchLabels,
    ingressNSPodMatchLabels]
  metrics: [enabled, podAnnotations, serviceMonitor, podMonitor, prometheusRule, dashboard]
  metrics.serviceMonitor: [enabled, namespace, interval, scrapeTimeout, additionalLabels, relabelings,
    metricRelabelings]
  metrics.podMonitor: [enabled, namespace, interval, scrapeTimeout, additionalLabels, relabelings, metricRelabelings]
  metrics.prometheusRule: [enabled, namespace, additionalLabels, defaultRules, rules]
  metrics.dashboard: [enabled, namespace, labels]
  backups: [url, required, continuous, existingSecret, endpoint, interval, retention, keep, keepDaily, keepWeekly,
    delete, recipient, sse, sseKmsKey]
  recovery: [automatic, identitySecret, restoreTo, timeline, declaredAt, acceptLoss, continueFrom, resetRootPassword]
  startFromSnapshot: [enabled, url, existingClaim, snapshotFilename]
  disasterRecovery: [enabled, cronjob, pvc]
  disasterRecovery.cronjob: [schedule, historyLimit, snapshotHistoryLimit, snapshotsDir, podAnnotations, podLabels,
    resources, nodeSelector, tolerations, serviceAccountName, command]
  disasterRecovery.pvc: [existingClaim, size, accessModes, storageClassName, subPath]
  serviceAccount: [create, name, annotations, labels]
  pdb: [create, minAvailable, maxUnavailable, unhealthyPodEvictionPolicy]
  # Groups of other charts
  auth.tls: []
  client: []
  etcd: []
  peer: []
  statefulset: []

# Values of Bitnami's chart that Sampo does not need
unused: [auth.rbac.allowNoneAuthentication, automountServiceAccountToken, defrag, diagnosticMode,
  disasterRecovery.cronjob.containerSecurityContext, disasterRecovery.cronjob.podSecurityContext,
  disasterRecovery.cronjob.resourcesPreset, initialClusterState, kubeVersion, maxProcs, metrics.podMonitor.scheme,
  metrics.podMonitor.tlsConfig, metrics.serviceMonitor.scheme, metrics.serviceMonitor.tlsConfig,
  metrics.useSeparateEndpoint, namespaceOverride, preUpgradeJob, removeMemberOnContainerTermination, resourcesPreset,
  service.clientPortNameOverride, service.metricsPortNameOverride, service.nodePorts.metrics, service.nodePorts.peer,
  service.peerPortNameOverride, serviceAccount.automountServiceAccountToken, usePasswordFiles, volumePermissions]

# Values that Milvus, APISIX, Mayastor or Dynamo have among those of etcd, and values of Bitnami's older charts. Values
# files have them also if there is no parent.
ofOthers: [name, prefix, timeout, host, externalUrl, debug, localpvScConfig, preUpgrade, persistence.reclaimPolicy,
  auth.tls.enabled, auth.tls.existingSecret, auth.tls.certFilename, auth.tls.certKeyFilename, auth.tls.verify, auth.tls.sni,
  client.secureTransport, peer.secureTransport, allowNoneAuthentication, disasterRecovery.debug, statefulsetLabels,
  etcd.initialClusterState, statefulset.podManagementPolicy, statefulset.updateStrategy, service.nodePorts.peerPort]

# Older names, which count while the value with today's name has its default
older:
  service.port: {now: service.ports.client, default: 2379}
  service.peerPort: {now: service.ports.peer, default: 2380}
  service.nodePorts.clientPort: {now: service.nodePorts.client, default: ""}
  statefulset.replicaCount: {now: replicaCount, default: 3}
  pdb.enabled: {now: pdb.create, default: true}
  persistence.accessMode: {now: persistence.accessModes, default: [ReadWriteOnce]}

# Values that are accepted only while they are empty or off, with what to do
unsupported:
  configuration: give each setting as a variable in extraEnvVars, such as ETCD_QUOTA_BACKEND_BYTES
  existingConfigmap: give the settings as variables in a ConfigMap, and name it in extraEnvVarsCM
  securityContext: set podSecurityContext and containerSecurityContext instead
  persistence.existingClaim: each pod has a claim of its own. Create them as data-POD, or set persistence.selector
  persistence.storageClassName: set persistence.storageClass instead
  auth.rbac.token: set auth.token instead
  user: the chart creates only the user root, with auth.rbac.create
  password: set auth.rbac.rootPassword instead

# A name that matches is about security or storage. If it is unknown, it is never left to a parent without parentValues.
guarded: "(?i)tls|ssl|cert|auth|passw|secret|secur|rbac|token|crypt|credential|cipher|networkpolicy|serviceaccount|runas|\
  fsgroup|privileg|sourcerange|persist|storage|volume|pvc|claim|disk|datadir|hostpath|accessmode|[.]size$|backup|snapshot|recovery"
