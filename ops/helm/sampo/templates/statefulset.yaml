{{- $name := include "sampo.fullname" . }}
{{- $client := .Values.auth.client }}
{{- $peer := .Values.auth.peer }}
{{- $peerCertificates := include "sampo.peerHasCertificates" . }}
{{- $jwt := and .Values.auth.token.enabled (eq .Values.auth.token.type "jwt") }}
{{- if and $jwt (not .Values.auth.token.privateKey.existingSecret) }}
{{- fail "auth.token.type=jwt needs a secret with the private key: auth.token.privateKey.existingSecret" }}
{{- end }}
{{- if and $client.secureTransport (not $client.useAutoTLS) (not $client.existingSecret) }}
{{- fail "auth.client.secureTransport needs certificates: auth.client.existingSecret, or auth.client.useAutoTLS" }}
{{- end }}
{{- if and $client.enableAuthentication (not $client.existingSecret) }}
{{- fail "auth.client.enableAuthentication needs a CA: auth.client.existingSecret" }}
{{- end }}
{{- $restore := .Values.startFromSnapshot }}
{{- if and $restore.enabled (not $restore.url) (not (and $restore.existingClaim $restore.snapshotFilename)) }}
{{- fail "startFromSnapshot needs a url, or existingClaim and snapshotFilename" }}
{{- end }}
{{- if and $restore.url (not $restore.enabled) }}
{{- fail "startFromSnapshot.url has no effect without startFromSnapshot.enabled=true: set that, or remove the url" }}
{{- end }}
{{- $restoresFile := and $restore.enabled (not $restore.url) }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "sampo.metadata" (dict "context" . "name" $name "annotations" (dict "sampo/replica-count" (toString (int .Values.replicaCount)))) | nindent 2 }}
spec:
  replicas: {{ include "sampo.replicas" . }}
  serviceName: {{ $name }}-headless
  podManagementPolicy: {{ .Values.podManagementPolicy }}
  updateStrategy:
    {{- toYaml .Values.updateStrategy | nindent 4 }}
  selector:
    matchLabels:
      {{- include "sampo.selector" . | nindent 6 }}
  {{- with .Values.persistentVolumeClaimRetentionPolicy }}
  {{- if .enabled }}
  persistentVolumeClaimRetentionPolicy: {whenScaled: {{ .whenScaled }}, whenDeleted: {{ .whenDeleted }}}
  {{- end }}
  {{- end }}
  template:
    metadata:
      labels:
        {{- include "sampo.selector" . | nindent 8 }}
        {{- with merge (dict) .Values.podLabels .Values.commonLabels }}
        {{- include "sampo.render" (list $ .) | nindent 8 }}
        {{- end }}
      {{- with merge (dict) .Values.podAnnotations (.Values.metrics.enabled | ternary .Values.metrics.podAnnotations dict) }}
      annotations:
        {{- include "sampo.render" (list $ .) | nindent 8 }}
      {{- end }}
    spec:
      serviceAccountName: {{ include "sampo.serviceAccount" . }}
      # A pod asks which other pods may have a cluster, and at shutdown whether it will come back.
      automountServiceAccountToken: true
      {{- include "sampo.pullSecrets" . | nindent 6 }}
      terminationGracePeriodSeconds: {{ .Values.terminationGracePeriodSeconds }}
      {{- range $field := list "hostAliases" "nodeSelector" "tolerations" "topologySpreadConstraints" }}
      {{- with index $.Values $field }}
      {{ $field }}:
        {{- include "sampo.render" (list $ .) | nindent 8 }}
      {{- end }}
      {{- end }}
      {{- range $field := list "schedulerName" "priorityClassName" "runtimeClassName" "shareProcessNamespace" }}
      {{- with index $.Values $field }}
      {{ $field }}: {{ . }}
      {{- end }}
      {{- end }}
      {{- with include "sampo.affinity" . | trim }}
      affinity:
        {{- . | nindent 8 }}
      {{- end }}
      {{- include "sampo.securityContext" (list . .Values.podSecurityContext) | nindent 6 }}
      {{- with .Values.initContainers }}
      initContainers:
        {{- include "sampo.render" (list $ .) | nindent 8 }}
      {{- end }}
      containers:
        - name: sampo
          image: {{ include "sampo.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          {{- range $field := list "command" "args" }}
          {{- with index $.Values $field }}
          {{ $field }}:
            {{- include "sampo.render" (list $ .) | nindent 12 }}
          {{- end }}
          {{- end }}
          {{- with .Values.lifecycleHooks }}
          lifecycle:
            {{- include "sampo.render" (list $ .) | nindent 12 }}
          {{- end }}
          {{- include "sampo.securityContext" (list . .Values.containerSecurityContext) | nindent 10 }}
          # A later variable of the same name counts, so extraEnvVars can change each of them.
          env:
            - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: ETCD_NAME, value: $(POD_NAME)}
            - {name: ETCD_DATA_DIR, value: /var/lib/etcd/data}
            - name: ETCD_LISTEN_CLIENT_URLS
              value: {{ include "sampo.clientScheme" . }}://0.0.0.0:{{ .Values.containerPorts.client }}
            - name: ETCD_ADVERTISE_CLIENT_URLS
              value: {{ include "sampo.clientScheme" . }}://$(POD_NAME).{{ include "sampo.domain" . }}:{{ .Values.containerPorts.client }}
            - name: ETCD_LISTEN_PEER_URLS
              value: {{ include "sampo.peerScheme" . }}://0.0.0.0:{{ .Values.containerPorts.peer }}
            - name: ETCD_INITIAL_ADVERTISE_PEER_URLS
              value: {{ include "sampo.peerScheme" . }}://$(POD_NAME).{{ include "sampo.domain" . }}:{{ .Values.containerPorts.peer }}
            - name: ETCD_LISTEN_METRICS_URLS
              value: http://0.0.0.0:{{ .Values.containerPorts.metrics }}
            # This pod bootstraps the cluster if no pod has data. Every other one adds itself, and removes itself when there
            # are fewer replicas.
            - name: ETCD_INITIAL_CLUSTER
              value: {{ include "sampo.initialCluster" . }}
            - {name: ETCD_INITIAL_CLUSTER_STATE, value: auto}
            - {name: ETCD_INITIAL_CLUSTER_TOKEN, value: {{ include "sampo.quote" .Values.initialClusterToken }}}
            - {name: ETCD_LEAVE_ON_SCALE_IN, value: "true"}
            {{- if $restore.enabled }}
            - {name: ETCD_INITIAL_SNAPSHOT, value: {{ default (printf "/snapshots/%v" $restore.snapshotFilename) $restore.url | quote }}}
            {{- end }}
            {{- with .Values.backups }}
            {{- if .url }}
            - {name: ETCD_BACKUP_DIR, value: {{ quote .url }}}
            - {name: ETCD_BACKUP_CONTINUOUS, value: {{ quote .continuous }}}
            {{- end }}
            {{- end }}
            - {name: ETCD_LOG_LEVEL, value: {{ .Values.image.debug | ternary "debug" .Values.logLevel }}}
            {{- if $peerCertificates }}
            - {name: ETCD_PEER_CERT_FILE, value: /certs/peer/{{ $peer.certFilename }}}
            - {name: ETCD_PEER_KEY_FILE, value: /certs/peer/{{ $peer.certKeyFilename }}}
            - {name: ETCD_PEER_TRUSTED_CA_FILE, value: /certs/peer/{{ default "ca.crt" $peer.caFilename }}}
            - {name: ETCD_PEER_CLIENT_CERT_AUTH, value: "true"}
            {{- else }}
            - {name: ETCD_PEER_SECRET_FILE, value: /secrets/peer/peer-secret}
            {{- end }}
            {{- if $client.secureTransport }}
            {{- if $client.existingSecret }}
            - {name: ETCD_CERT_FILE, value: /certs/client/{{ $client.certFilename }}}
            - {name: ETCD_KEY_FILE, value: /certs/client/{{ $client.certKeyFilename }}}
            {{- if $client.enableAuthentication }}
            - {name: ETCD_CLIENT_CERT_AUTH, value: "true"}
            - {name: ETCD_TRUSTED_CA_FILE, value: /certs/client/{{ default "ca.crt" $client.caFilename }}}
            {{- end }}
            {{- else }}
            - {name: ETCD_AUTO_TLS, value: "true"}
            {{- end }}
            {{- end }}
            {{- if include "sampo.hasRoot" $ }}
            - {name: ETCD_ROOT_PASSWORD_FILE, value: /secrets/root/{{ include "sampo.passwordKey" . }}}
            {{- end }}
            {{- with .Values.auth.token }}
            {{- if $jwt }}
            - name: ETCD_AUTH_TOKEN
              value: jwt,priv-key=/secrets/token/{{ .privateKey.filename }},sign-method={{ .signMethod }},ttl={{ .ttl }}
            {{- end }}
            {{- end }}
            {{- with .Values.autoCompactionMode }}
            - {name: ETCD_AUTO_COMPACTION_MODE, value: {{ quote . }}}
            {{- end }}
            {{- with .Values.autoCompactionRetention }}
            - {name: ETCD_AUTO_COMPACTION_RETENTION, value: {{ include "sampo.quote" . }}}
            {{- end }}
            {{- with .Values.heap }}
            - {name: SAMPO_HEAP, value: {{ include "sampo.quote" . }}}
            {{- end }}
            {{- with .Values.extraEnvVars }}
            {{- include "sampo.render" (list $ .) | nindent 12 }}
            {{- end }}
          {{- if or .Values.extraEnvVarsCM .Values.extraEnvVarsSecret (.Values.backups).existingSecret }}
          envFrom:
            {{- with (.Values.backups).existingSecret }}
            - secretRef: {name: {{ include "sampo.render" (list $ .) }}}
            {{- end }}
            {{- with .Values.extraEnvVarsCM }}
            - configMapRef: {name: {{ include "sampo.render" (list $ .) }}}
            {{- end }}
            {{- with .Values.extraEnvVarsSecret }}
            - secretRef: {name: {{ include "sampo.render" (list $ .) }}}
            {{- end }}
          {{- end }}
          ports:
            {{- range $port, $number := .Values.containerPorts }}
            - {name: {{ $port }}, containerPort: {{ $number }}}
            {{- end }}
          {{- with include "sampo.probe" (list . .Values.startupProbe .Values.customStartupProbe "/livez") }}
          startupProbe:
            {{- . | nindent 12 }}
          {{- end }}
          {{- with include "sampo.probe" (list . .Values.livenessProbe .Values.customLivenessProbe "/livez") }}
          livenessProbe:
            {{- . | nindent 12 }}
          {{- end }}
          {{- with include "sampo.probe" (list . .Values.readinessProbe .Values.customReadinessProbe "/readyz") }}
          readinessProbe:
            {{- . | nindent 12 }}
          {{- end }}
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/etcd}
            - {name: tmp, mountPath: /tmp}
            {{- if $restoresFile }}
            - {name: snapshot, mountPath: /snapshots, readOnly: true}
            {{- end }}
            {{- if $peerCertificates }}
            - {name: peer-certificates, mountPath: /certs/peer, readOnly: true}
            {{- else }}
            - {name: peer-secret, mountPath: /secrets/peer, readOnly: true}
            {{- end }}
            {{- if $client.existingSecret }}
            - {name: client-certificates, mountPath: /certs/client, readOnly: true}
            {{- end }}
            {{- if include "sampo.hasRoot" $ }}
            - {name: root-password, mountPath: /secrets/root, readOnly: true}
            {{- end }}
            {{- if $jwt }}
            - {name: token-key, mountPath: /secrets/token, readOnly: true}
            {{- end }}
            {{- with .Values.extraVolumeMounts }}
            {{- include "sampo.render" (list $ .) | nindent 12 }}
            {{- end }}
        {{- with .Values.sidecars }}
        {{- include "sampo.render" (list $ .) | nindent 8 }}
        {{- end }}
      volumes:
        - {name: tmp, emptyDir: {}}
        {{- if $peerCertificates }}
        - {name: peer-certificates, secret: {secretName: {{ $peer.existingSecret }}, defaultMode: 0400}}
        {{- else }}
        - {name: peer-secret, secret: {secretName: {{ default (printf "%s-peer" $name) $peer.existingPeerSecret }}, defaultMode: 0400}}
        {{- end }}
        {{- with $client.existingSecret }}
        - {name: client-certificates, secret: {secretName: {{ . }}, defaultMode: 0400}}
        {{- end }}
        {{- if include "sampo.hasRoot" $ }}
        - {name: root-password, secret: {secretName: {{ include "sampo.passwordSecret" . }}, defaultMode: 0400}}
        {{- end }}
        {{- if $jwt }}
        - {name: token-key, secret: {secretName: {{ .Values.auth.token.privateKey.existingSecret }}, defaultMode: 0400}}
        {{- end }}
        {{- if $restoresFile }}
        - {name: snapshot, persistentVolumeClaim: {claimName: {{ .Values.startFromSnapshot.existingClaim }}, readOnly: true}}
        {{- end }}
        {{- if not .Values.persistence.enabled }}
        - {name: data, emptyDir: {}}
        {{- end }}
        {{- with .Values.extraVolumes }}
        {{- include "sampo.render" (list $ .) | nindent 8 }}
        {{- end }}
  {{- if or .Values.persistence.enabled .Values.extraVolumeClaimTemplates }}
  volumeClaimTemplates:
    {{- with .Values.persistence }}
    {{- if .enabled }}
    - metadata:
        name: data
        {{- with .annotations }}
        annotations:
          {{- include "sampo.render" (list $ .) | nindent 10 }}
        {{- end }}
        {{- with .labels }}
        labels:
          {{- include "sampo.render" (list $ .) | nindent 10 }}
        {{- end }}
      spec:
        accessModes: {{ toJson .accessModes }}
        resources: {requests: {storage: {{ .size }}}}
        {{- with default (include "sampo.defaultStorageClass" $) .storageClass }}
        storageClassName: {{ eq . "-" | ternary "" . | quote }}
        {{- end }}
        {{- with .selector }}
        selector:
          {{- include "sampo.render" (list $ .) | nindent 10 }}
        {{- end }}
    {{- end }}
    {{- end }}
    {{- with .Values.extraVolumeClaimTemplates }}
    {{- include "sampo.render" (list $ .) | nindent 4 }}
    {{- end }}
  {{- end }}
