{{- /* Templates that parents call with .Subcharts.etcd, and that came with Bitnami's chart. All charts of a release share
these names, and the file with the shortest path wins. This one lies so deep that it replaces no other chart's. */}}

{{- define "common.names.fullname" -}}
{{- include "sampo.uncutName" (list . .Chart.Name) | trunc 63 | trimSuffix "-" }}
{{- end }}

{{- define "common.names.name" -}}{{ include "sampo.name" . }}{{- end }}

{{- define "common.names.namespace" -}}{{ .Release.Namespace }}{{- end }}

{{- define "etcd.clientProtocol" -}}{{ include "sampo.clientScheme" . }}{{- end }}

{{- define "etcd.secretName" -}}{{ include "sampo.passwordSecret" . }}{{- end }}

{{- define "etcd.secretPasswordKey" -}}{{ include "sampo.passwordKey" . }}{{- end }}
