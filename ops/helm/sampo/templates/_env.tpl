{{- /* The variables of a member. Those of extraEnvVars replace the chart's, because server-side apply rejects a name that
occurs twice. They come last, so that they can refer to the others, and to the value that they replace. */}}
{{- define "sampo.env" -}}
{{- $extra := include "sampo.list" (list . "extraEnvVars") | fromYamlArray }}
{{- $byName := dict }}
{{- range $extra }}{{ $_ := set $byName .name . }}{{ end }}
{{- $all := list }}
{{- range $own := include "sampo.ownEnv" . | fromYamlArray }}
{{- $other := get $byName $own.name }}
{{- if not $other }}
{{- $all = append $all $own }}
{{- else if eq $own.name "POD_NAME" }}
{{- /* The chart's variables refer to it. */}}
{{- $all = append $all $other }}
{{- $extra = without $extra $other }}
{{- else if and (kindIs "string" $other.value) $own.value }}
{{- $_ := set $other "value" (replace (printf "$(%s)" $own.name) $own.value $other.value) }}
{{- end }}
{{- end }}
{{- concat $all $extra | toYaml }}
{{- end }}

{{- /* Not with another --initial-cluster-state, with which a member does not ask the others for their data. */}}
{{- define "sampo.restoresAutomatically" -}}
{{- $asks := true }}
{{- range include "sampo.list" (list . "extraEnvVars") | fromYamlArray }}
{{- if and (eq .name "ETCD_INITIAL_CLUSTER_STATE") (ne (toString .value) "auto") }}{{ $asks = false }}{{ end }}
{{- end }}
{{- if and $asks (.Values.backups).url (dig "automatic" true (default dict .Values.recovery)) }}yes{{ end }}
{{- end }}

{{- /* The secret with the key of encrypted backups. It need not exist before a restore. */}}
{{- define "sampo.identitySecret" -}}
{{- if (.Values.recovery).identitySecret }}{{ .Values.recovery.identitySecret }}
{{- else if include "sampo.restoresAutomatically" . }}{{ include "sampo.fullname" . }}-identity
{{- end }}
{{- end }}

{{- /* "helm upgrade --reuse-values" has none of the defaults that the installed chart lacks, so a newer group of values
may be missing. */}}
{{- define "sampo.ownEnv" -}}
{{- $client := .Values.auth.client }}
{{- $peer := .Values.auth.peer }}
{{- $peerCertificates := include "sampo.peerHasCertificates" . }}
{{- $jwt := include "sampo.hasJwt" . }}
{{- $restore := .Values.startFromSnapshot }}
- {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
{{- /* Values for Bitnami's chart refer to its variables. */}}
{{- $referring := toJson (list .Values.extraEnvVars .Values.command .Values.args .Values.lifecycleHooks) }}
{{- range $variable, $field := dict "MY_POD_NAME" "metadata.name" "MY_POD_IP" "status.podIP" }}
{{- if contains $variable $referring }}
- {name: {{ $variable }}, valueFrom: {fieldRef: {fieldPath: {{ $field }}}}}
{{- end }}
{{- end }}
{{- if contains "MY_STS_NAME" $referring }}
- {name: MY_STS_NAME, value: {{ include "sampo.fullname" . | quote }}}
{{- end }}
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
{{- range $value, $variable := dict "interval" "INTERVAL" "retention" "RETENTION" "keep" "KEEP" "keepDaily" "KEEP_DAILY" "keepWeekly" "KEEP_WEEKLY" "delete" "DELETE" "sse" "SSE" "sseKmsKey" "SSE_KMS_KEY" }}
{{- $set := index $.Values.backups $value }}
{{- if not (or (kindIs "invalid" $set) (eq (toString $set) "")) }}
- {name: ETCD_BACKUP_{{ $variable }}, value: {{ include "sampo.quote" $set }}}
{{- end }}
{{- end }}
{{- with .recipient }}
- {name: ETCD_BACKUP_RECIPIENT, value: {{ join "," . | quote }}}
{{- end }}
{{- end }}
{{- with .endpoint }}
- {name: AWS_ENDPOINT_URL, value: {{ quote . }}}
{{- end }}
{{- end }}
{{- if include "sampo.restoresAutomatically" . }}
- {name: ETCD_AUTO_RESTORE, value: "true"}
{{- end }}
{{- if include "sampo.identitySecret" . }}
- {name: ETCD_INITIAL_SNAPSHOT_IDENTITY, value: /secrets/identity/identity}
{{- end }}
{{- with (.Values.recovery).restoreTo }}
- {name: ETCD_INITIAL_SNAPSHOT_TO, value: {{ include "sampo.quote" . }}}
{{- end }}
{{- with (.Values.recovery).timeline }}
- {name: ETCD_INITIAL_SNAPSHOT_TIMELINE, value: {{ quote . }}}
{{- end }}
{{- with (.Values.recovery).declaredAt }}
- {name: ETCD_INITIAL_SNAPSHOT_DECLARED_AT, value: {{ quote . }}}
{{- end }}
{{- if (.Values.recovery).acceptLoss }}
- {name: ETCD_INITIAL_SNAPSHOT_ACCEPT_LOSS, value: "true"}
{{- end }}
{{- with (.Values.recovery).continueFrom }}
- {name: ETCD_CONTINUE_FROM, value: {{ quote . }}}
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
{{- else }}
# Only for sampo-admin
- {name: SAMPO_CLIENT_CA_FILE, value: /certs/client/{{ default "ca.crt" $client.caFilename }}}
{{- end }}
{{- else }}
- {name: ETCD_AUTO_TLS, value: "true"}
{{- end }}
{{- end }}
{{- if include "sampo.hasRoot" $ }}
- {name: ETCD_ROOT_PASSWORD_FILE, value: /secrets/root/{{ include "sampo.passwordKey" . }}}
{{- if (.Values.recovery).resetRootPassword }}
- {name: SAMPO_RESET_ROOT_PASSWORD, value: "true"}
{{- end }}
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
{{- with .Values.leaderPriorities }}
{{- $named := list }}
{{- range $pod, $priority := . }}
{{- $named = append $named (printf "%s-%d=%d" (include "sampo.fullname" $) $pod (int $priority)) }}
{{- end }}
- {name: ETCD_LEADER_PRIORITY, value: {{ join "," $named | quote }}}
{{- end }}
{{- if .Values.protectQuota }}
- {name: ETCD_PROTECT_QUOTA, value: "true"}
{{- end }}
{{- if .Values.serveAsLearner }}
- {name: ETCD_SERVE_AS_LEARNER, value: "true"}
{{- end }}
{{- if eq (toString .Values.withdrawWhenImpaired) "false" }}
- {name: ETCD_WITHDRAW_WHEN_IMPAIRED, value: "false"}
{{- end }}
{{- with .Values.heap }}
- {name: SAMPO_HEAP, value: {{ include "sampo.quote" . }}}
{{- end }}
{{- end }}
