{{- include "sampo.review" . }}
{{- $name := include "sampo.fullname" . }}
{{- with .Values.service }}
{{- if .enabled }}
apiVersion: v1
kind: Service
metadata:
  {{- include "sampo.metadata" (dict "context" $ "name" $name "annotations" .annotations) | nindent 2 }}
spec:
  type: {{ .type }}
  selector:
    {{- include "sampo.selector" $ | nindent 4 }}
  ports:
    - name: client
      port: {{ .ports.client }}
      targetPort: client
      {{- if and (.nodePorts).client (ne .type "ClusterIP") }}
      nodePort: {{ .nodePorts.client }}
      {{- end }}
    {{- with .extraPorts }}
    {{- include "sampo.render" (list $ .) | nindent 4 }}
    {{- end }}
  sessionAffinity: {{ .sessionAffinity }}
  {{- if ne .type "ClusterIP" }}
  externalTrafficPolicy: {{ .externalTrafficPolicy }}
  {{- end }}
  {{- range $field := list "clusterIP" "loadBalancerIP" "loadBalancerClass" "loadBalancerSourceRanges" "externalIPs" "sessionAffinityConfig" }}
  {{- with index $.Values.service $field }}
  {{ $field }}: {{ toJson . }}
  {{- end }}
  {{- end }}
---
{{- end }}
# The names of the pods. Members find each other by them before they are ready.
apiVersion: v1
kind: Service
metadata:
  {{- include "sampo.metadata" (dict "context" $ "name" (printf "%s-headless" $name) "annotations" .headless.annotations) | nindent 2 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    {{- include "sampo.selector" $ | nindent 4 }}
  ports:
    - {name: client, port: {{ .ports.client }}, targetPort: client}
    - {name: peer, port: {{ .ports.peer }}, targetPort: peer}
    - {name: metrics, port: {{ .ports.metrics }}, targetPort: metrics}
{{- end }}
