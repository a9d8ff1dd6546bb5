{{- include "sampo.review" . }}
{{- $name := include "sampo.fullname" . }}
{{- $client := .Values.auth.client }}
{{- $peer := .Values.auth.peer }}
{{- $peerCertificates := include "sampo.peerHasCertificates" . }}
{{- $jwt := include "sampo.hasJwt" . }}
{{- $mode := include "sampo.secretMode" . }}
{{- if and (.Values.backups).required (not (and (hasPrefix "s3://" (lower (default "" .Values.backups.url))) .Values.backups.recipient)) }}
{{- fail "backups.required needs backups.url as s3://BUCKET/PREFIX, and backups.recipient, the public key to which they are encrypted" }}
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
{{- range $value := list "interval" "retention" "keep" "keepDaily" "keepWeekly" "recipient" "sse" "sseKmsKey" }}
{{- if and (index (default dict $.Values.backups) $value) (not $.Values.backups.url) }}
{{- fail (printf "backups.%s has no effect without backups.url" $value) }}
{{- end }}
{{- end }}
{{- with .Values.recovery }}
{{- if and (or .restoreTo .timeline .identitySecret) (not $restore.enabled) (not (include "sampo.restoresAutomatically" $)) }}
{{- fail "recovery.restoreTo, timeline and identitySecret need backups.url with recovery.automatic, or startFromSnapshot" }}
{{- end }}
{{- if and .continueFrom (not (regexMatch (printf "^%s-[0-9]+@[0-9a-fA-F]{1,16}(:accept-loss|:ignore-silent){0,2}$" (regexQuoteMeta $name)) (toString .continueFrom))) }}
{{- fail (printf "recovery.continueFrom is a pod and the hexadecimal id of its cluster, such as %s-2@cdf818194e3a8c32. Only :accept-loss and :ignore-silent may follow" $name) }}
{{- end }}
{{- if and .resetRootPassword (not (include "sampo.hasRoot" $)) }}
{{- fail "recovery.resetRootPassword needs the new password: auth.rbac.create=true" }}
{{- end }}
{{- end }}
{{- $restoresFile := and $restore.enabled (not $restore.url) }}
{{- $annotations := dict "sampo/replica-count" (toString (int .Values.replicaCount)) }}
{{- with include "sampo.findings" . | trim }}
{{- /* Annotations are templates, and findings quote values. */}}
{{- $_ := set $annotations "sampo/notes" (replace "{{" "{ {" .) }}
{{- end }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "sampo.metadata" (dict "context" . "name" $name "annotations" $annotations) | nindent 2 }}
spec:
  replicas: {{ include "sampo.replicas" . }}
  serviceName: {{ $name }}-headless
  podManagementPolicy: Parallel
  updateStrategy:
    {{- $strategy := deepCopy (default dict .Values.updateStrategy) }}
    {{- if and (eq (toString $strategy.type) "RollingUpdate") (not $strategy.rollingUpdate) }}
    {{- /* Without a partition, a pod that is deleted during a stalled update may come back with the old values. */}}
    {{- $_ := set $strategy "rollingUpdate" (dict "partition" 0) }}
    {{- end }}
    {{- toYaml $strategy | nindent 4 }}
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
      {{- if or .Values.initContainers (include "sampo.ownsVolume" .) }}
      initContainers:
        {{- with .Values.initContainers }}
        {{- include "sampo.render" (list $ .) | nindent 8 }}
        {{- end }}
        {{- if include "sampo.ownsVolume" . }}
        {{- $user := dig "runAsUser" 1001 .Values.containerSecurityContext | int }}
        - name: volume-permissions
          image: {{ include "sampo.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          command: [chown, -R, "{{ $user }}:{{ dig "fsGroup" $user .Values.podSecurityContext | int }}", /var/lib/etcd]
          securityContext:
            runAsUser: 0
            runAsNonRoot: false
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL], add: [CHOWN, DAC_OVERRIDE]}
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/etcd}
        {{- end }}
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
          env:
            {{- include "sampo.env" . | nindent 12 }}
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
          {{- /* A restart does not help a member whose disk stalls, and shared storage stalls for all at once. */}}
          {{- with include "sampo.probe" (list . .Values.startupProbe .Values.customStartupProbe "/livez?exclude=disk") }}
          startupProbe:
            {{- . | nindent 12 }}
          {{- end }}
          {{- with include "sampo.probe" (list . .Values.livenessProbe .Values.customLivenessProbe "/livez?exclude=disk") }}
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
            {{- if include "sampo.identitySecret" . }}
            - {name: backup-identity, mountPath: /secrets/identity, readOnly: true}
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
        - {name: peer-certificates, secret: {secretName: {{ tpl $peer.existingSecret . }}, defaultMode: {{ $mode }}}}
        {{- else }}
        - {name: peer-secret, secret: {secretName: {{ default (printf "%s-peer" $name) $peer.existingPeerSecret }}, defaultMode: {{ $mode }}}}
        {{- end }}
        {{- with $client.existingSecret }}
        - {name: client-certificates, secret: {secretName: {{ tpl . $ }}, defaultMode: {{ $mode }}}}
        {{- end }}
        {{- if include "sampo.hasRoot" $ }}
        - {name: root-password, secret: {secretName: {{ include "sampo.passwordSecret" . }}, defaultMode: {{ $mode }}}}
        {{- end }}
        {{- if $jwt }}
        - {name: token-key, secret: {secretName: {{ default (printf "%s-jwt-token" $name) .Values.auth.token.privateKey.existingSecret }}, defaultMode: {{ $mode }}}}
        {{- end }}
        {{- with include "sampo.identitySecret" . }}
        - {name: backup-identity, secret: {secretName: {{ . }}, optional: true, defaultMode: {{ $mode }}}}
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
