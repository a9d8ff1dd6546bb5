{{- define "sampo.name" -}}
{{- default .Chart.Name .Values.nameOverride | trunc 63 | trimSuffix "-" }}
{{- end }}

{{- define "sampo.fullname" -}}
{{- include "sampo.uncutName" (list . .Chart.Name) | trunc 50 | trimSuffix "-" }}
{{- end }}

{{- /* Arguments: the context, and the name of a chart. */}}
{{- define "sampo.uncutName" -}}
{{- $ := first . }}
{{- $name := default (last .) $.Values.nameOverride | trunc 63 | trimSuffix "-" }}
{{- if $.Values.fullnameOverride }}
{{- $.Values.fullnameOverride | trimSuffix "-" }}
{{- else if contains $name $.Release.Name }}
{{- $.Release.Name }}
{{- else }}
{{- printf "%s-%s" $.Release.Name $name }}
{{- end }}
{{- end }}

{{- define "sampo.selector" -}}
app.kubernetes.io/name: {{ include "sampo.name" . }}
app.kubernetes.io/instance: {{ quote .Release.Name }}
app.kubernetes.io/component: member
{{- end }}

{{- /* The metadata that all objects share. Arguments: the context, the name, and maybe annotations and labels. With
"unselected", the label of the release is missing, so that no command for all its objects deletes this one. */}}
{{- define "sampo.metadata" -}}
{{- $ := .context }}
name: {{ .name }}
namespace: {{ default $.Release.Namespace .namespace }}
labels:
  helm.sh/chart: {{ printf "%s-%s" $.Chart.Name $.Chart.Version | replace "+" "_" }}
  app.kubernetes.io/version: {{ $.Chart.AppVersion | quote }}
  app.kubernetes.io/managed-by: {{ $.Release.Service }}
  app.kubernetes.io/name: {{ include "sampo.name" $ }}
  {{- if not .unselected }}
  app.kubernetes.io/instance: {{ quote $.Release.Name }}
  {{- end }}
  {{- with merge (dict) (default (dict) .labels) $.Values.commonLabels }}
  {{- include "sampo.render" (list $ .) | nindent 2 }}
  {{- end }}
{{- with merge (dict) (default (dict) .annotations) $.Values.commonAnnotations }}
annotations:
  {{- include "sampo.render" (list $ .) | nindent 2 }}
{{- end }}
{{- end }}

{{- /* A value as YAML. It may be a template. Arguments: the context and the value. */}}
{{- define "sampo.render" -}}
{{- $value := index . 1 }}
{{- if not (kindIs "string" $value) }}{{ $value = toYaml $value }}{{ end }}
{{- tpl $value (index . 0) }}
{{- end }}

{{- /* A list among the values as YAML, also if it is missing. Arguments: the context and its name. */}}
{{- define "sampo.list" -}}
{{- include "sampo.render" (list (first .) (default list (index (first .).Values (last .)))) }}
{{- end }}

{{- define "sampo.image" -}}
{{- $registry := default .Values.image.registry .Values.global.imageRegistry }}
{{- with $registry }}{{ . }}/{{ end }}{{ .Values.image.repository }}
{{- if .Values.image.digest }}@{{ .Values.image.digest }}{{ else }}:{{ include "sampo.quote" (default .Chart.AppVersion .Values.image.tag) | trimAll "\"" }}{{ end }}
{{- end }}

{{- define "sampo.pullSecrets" -}}
{{- with concat (default list .Values.global.imagePullSecrets) (default list .Values.image.pullSecrets) }}
imagePullSecrets:
  {{- range . }}
  - name: {{ if kindIs "string" . }}{{ . }}{{ else }}{{ .name }}{{ end }}
  {{- end }}
{{- end }}
{{- end }}

{{- define "sampo.serviceAccount" -}}
{{- if .Values.serviceAccount.create }}
{{- default (include "sampo.fullname" .) .Values.serviceAccount.name }}
{{- else }}
{{- default "default" .Values.serviceAccount.name }}
{{- end }}
{{- end }}

{{- /* The domain of the pods. */}}
{{- define "sampo.domain" -}}
{{ include "sampo.fullname" . }}-headless.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{- define "sampo.clientScheme" -}}
{{- if .Values.auth.client.secureTransport }}https{{ else }}http{{ end }}
{{- end }}

{{- define "sampo.peerHasCertificates" -}}
{{- if and .Values.auth.peer.secureTransport .Values.auth.peer.existingSecret }}yes{{ end }}
{{- end }}

{{- define "sampo.peerScheme" -}}
{{- if include "sampo.peerHasCertificates" . }}https{{ else }}http{{ end }}
{{- end }}

{{- /* The first pod bootstraps the cluster, and the others join it. Nothing in the pod template may depend on the number
of replicas: scaling would restart the pods that stay while others leave. */}}
{{- define "sampo.initialCluster" -}}
{{- $pod := printf "%s-0" (include "sampo.fullname" .) }}
{{- printf "%s=%s://%s.%s:%d" $pod (include "sampo.peerScheme" .) $pod (include "sampo.domain" .) (int .Values.containerPorts.peer) }}
{{- end }}

{{- /* An upgrade keeps the result of "kubectl scale", unless replicaCount has changed too. */}}
{{- define "sampo.replicas" -}}
{{- $old := lookup "apps/v1" "StatefulSet" .Release.Namespace (include "sampo.fullname" .) }}
{{- if eq (dig "metadata" "annotations" "sampo/replica-count" "" $old) (toString (int .Values.replicaCount)) }}
{{- int $old.spec.replicas }}
{{- else }}
{{- int .Values.replicaCount }}
{{- end }}
{{- end }}

{{- /* A value as a string in quotes. Helm reads numbers in files as floats, and would write 1000000 as 1e+06. */}}
{{- define "sampo.quote" -}}
{{- if and (kindIs "float64" .) (eq (floor .) .) }}{{ int64 . | quote }}{{ else }}{{ quote . }}{{ end }}
{{- end }}

{{- /* auth.rbac.enabled is the older name in Bitnami's chart. */}}
{{- define "sampo.hasRoot" -}}
{{- if dig "enabled" .Values.auth.rbac.create .Values.auth.rbac }}yes{{ end }}
{{- end }}

{{- /* Whether clients may have to prove who they are without the chart's root user: by a certificate, or because a variable has the
password. The chart cannot read the variables of a ConfigMap or a secret, so it only warns then. */}}
{{- define "sampo.mayAuthenticate" -}}
{{- $hasPassword := regexMatch "(?i)root.password" (toJson (list .Values.extraEnvVars .Values.command .Values.args)) }}
{{- $needsCertificate := and .Values.auth.client.secureTransport .Values.auth.client.enableAuthentication }}
{{- if or $hasPassword $needsCertificate .Values.extraEnvVarsCM .Values.extraEnvVarsSecret }}yes{{ end }}
{{- end }}

{{- define "sampo.hasJwt" -}}
{{- if and .Values.auth.token.enabled (eq .Values.auth.token.type "jwt") }}yes{{ end }}
{{- end }}

{{- define "sampo.defaultStorageClass" -}}
{{- default (dig "storageClass" "" .Values.global) .Values.global.defaultStorageClass }}
{{- end }}

{{- /* OpenShift rejects pods that choose their own user or group. */}}
{{- define "sampo.platformChoosesUser" -}}
{{- $adapt := dig "compatibility" "openshift" "adaptSecurityContext" "auto" .Values.global }}
{{- if or (eq $adapt "force") (and (eq $adapt "auto") (.Capabilities.APIVersions.Has "security.openshift.io/v1")) }}yes{{ end }}
{{- end }}

{{- /* The files of a secret belong to root, and to the pod's fsGroup. Without one, a member reads them as anybody else. */}}
{{- define "sampo.secretMode" -}}
{{- $pod := .Values.podSecurityContext }}
{{- if or (and $pod.enabled (not (kindIs "invalid" $pod.fsGroup))) (include "sampo.platformChoosesUser" .) }}0400{{ else }}0444{{ end }}
{{- end }}

{{- /* The field securityContext, if it is enabled. Arguments: the context and the value. */}}
{{- define "sampo.securityContext" -}}
{{- $ := index . 0 }}
{{- $context := index . 1 }}
{{- if include "sampo.platformChoosesUser" $ }}
{{- $context = omit $context "runAsUser" "runAsGroup" "fsGroup" }}
{{- end }}
{{- if $context.enabled }}securityContext: {{ toJson (omit $context "enabled") }}{{ end }}
{{- end }}

{{- define "sampo.rootPassword" -}}
{{- with .Values.auth.rbac.rootPassword }}{{ if kindIs "string" . }}{{ . }}{{ else }}{{ include "sampo.quote" . | trimAll "\"" }}{{ end }}{{ end }}
{{- end }}

{{- define "sampo.passwordSecret" -}}
{{- default (include "sampo.fullname" .) .Values.auth.rbac.existingSecret }}
{{- end }}

{{- define "sampo.passwordKey" -}}
{{- if .Values.auth.rbac.existingSecret }}
{{- default "etcd-root-password" .Values.auth.rbac.existingSecretPasswordKey }}
{{- else }}etcd-root-password{{ end }}
{{- end }}

{{- /* Pods near to or far from each other. Arguments: the context, "soft" or "hard" for nodes, and whether zones are
preferred too. */}}
{{- define "sampo.podTerms" -}}
{{- $pods := dict "matchLabels" (include "sampo.selector" (index . 0) | fromYaml) }}
{{- $node := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" $pods }}
{{- $preferred := list }}
{{- if eq (index . 1) "hard" }}
requiredDuringSchedulingIgnoredDuringExecution:
  - {{ toJson $node }}
{{- else }}
{{- $preferred = append $preferred $node }}
{{- end }}
{{- if index . 2 }}
{{- $preferred = append $preferred (dict "topologyKey" "topology.kubernetes.io/zone" "labelSelector" $pods) }}
{{- end }}
{{- with $preferred }}
preferredDuringSchedulingIgnoredDuringExecution:
  {{- range . }}
  - {weight: 100, podAffinityTerm: {{ toJson . }}}
  {{- end }}
{{- end }}
{{- end }}

{{- define "sampo.affinity" -}}
{{- if .Values.affinity }}
{{- include "sampo.render" (list . .Values.affinity) }}
{{- else }}
{{- with .Values.podAffinityPreset }}
podAffinity:
  {{- include "sampo.podTerms" (list $ . false) | nindent 2 }}
{{- end }}
{{- with .Values.podAntiAffinityPreset }}
podAntiAffinity:
  {{- include "sampo.podTerms" (list $ . (not (or $.Values.topologySpreadConstraints $.Values.podAffinityPreset))) | nindent 2 }}
{{- end }}
{{- with .Values.nodeAffinityPreset }}
{{- if .type }}
{{- $match := dict "matchExpressions" (list (dict "key" .key "operator" "In" "values" .values)) }}
nodeAffinity:
  {{- if eq .type "hard" }}
  requiredDuringSchedulingIgnoredDuringExecution:
    nodeSelectorTerms: [{{ toJson $match }}]
  {{- else }}
  preferredDuringSchedulingIgnoredDuringExecution:
    - {weight: 100, preference: {{ toJson $match }}}
  {{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}

{{- /* A probe. Arguments: the context, its settings, the custom probe, and the path to ask. */}}
{{- define "sampo.probe" -}}
{{- $settings := index . 1 }}
{{- if index . 2 }}
{{- include "sampo.render" (list (index . 0) (index . 2)) }}
{{- else if $settings.enabled }}
httpGet: {path: {{ index . 3 | quote }}, port: metrics}
{{ toYaml (omit $settings "enabled") }}
{{- end }}
{{- end }}
