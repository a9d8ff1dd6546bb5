{{- include "sampo.review" . }}
{{- $name := include "sampo.fullname" . }}
{{- range $kind, $endpoints := dict "ServiceMonitor" "endpoints" "PodMonitor" "podMetricsEndpoints" }}
{{- with index $.Values.metrics (untitle $kind) }}
{{- if and $.Values.metrics.enabled .enabled }}
apiVersion: monitoring.coreos.com/v1
kind: {{ $kind }}
metadata:
  {{- include "sampo.metadata" (dict "context" $ "name" $name "namespace" .namespace "labels" .additionalLabels) | nindent 2 }}
spec:
  namespaceSelector: {matchNames: [{{ $.Release.Namespace }}]}
  selector:
    matchLabels:
      app.kubernetes.io/name: {{ include "sampo.name" $ }}
      app.kubernetes.io/instance: {{ $.Release.Name }}
  {{ $endpoints }}:
    # Only the headless service has this port.
    - port: metrics
      interval: {{ .interval }}
      {{- with .scrapeTimeout }}
      scrapeTimeout: {{ . }}
      {{- end }}
      {{- with .relabelings }}
      relabelings:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .metricRelabelings }}
      metricRelabelings:
        {{- toYaml . | nindent 8 }}
      {{- end }}
---
{{- end }}
{{- end }}
{{- end }}
{{- with .Values.metrics.prometheusRule }}
{{- if and $.Values.metrics.enabled .enabled (or .defaultRules .rules) }}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  {{- include "sampo.metadata" (dict "context" $ "name" $name "namespace" .namespace "labels" .additionalLabels) | nindent 2 }}
spec:
  groups:
    {{- if .defaultRules }}
    {{- /* Each release alerts for its own pods. */}}
    {{- $own := printf "namespace=\"%s\", pod=~\"%s-[0-9]+\"" $.Release.Namespace $name }}
    {{- ($.Files.Get "files/alerts.yaml" | replace "job=~\".*(etcd|sampo).*\"" $own | fromYaml).groups | toYaml | nindent 4 }}
    {{- end }}
    {{- with .rules }}
    - name: {{ $name }}
      rules:
        {{- toYaml . | nindent 8 }}
    {{- end }}
---
{{- end }}
{{- end }}
{{- with .Values.metrics.dashboard }}
{{- if and $.Values.metrics.enabled .enabled }}
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "sampo.metadata" (dict "context" $ "name" (printf "%s-dashboard" $name) "namespace" .namespace "labels" .labels) | nindent 2 }}
data:
  sampo.json: {{ $.Files.Get "files/dashboard.json" | quote }}
{{- end }}
{{- end }}
