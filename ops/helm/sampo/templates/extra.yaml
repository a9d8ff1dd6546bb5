{{- include "sampo.review" . }}
{{- range .Values.extraDeploy }}
---
{{ include "sampo.render" (list $ .) }}
{{- end }}
