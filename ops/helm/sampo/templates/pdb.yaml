{{- include "sampo.review" . }}
{{- with .Values.pdb }}
{{- if .create }}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  {{- include "sampo.metadata" (dict "context" $ "name" (include "sampo.fullname" $)) | nindent 2 }}
spec:
  {{- if .minAvailable }}
  minAvailable: {{ .minAvailable }}
  {{- else }}
  maxUnavailable: {{ default 1 .maxUnavailable }}
  {{- end }}
  {{- /* Without a quorum no pod is ready, and by default none could be evicted. Kubernetes has the field since 1.27. */}}
  {{- with .unhealthyPodEvictionPolicy | default (semverCompare ">=1.27-0" $.Capabilities.KubeVersion.Version | ternary "AlwaysAllow" "") }}
  unhealthyPodEvictionPolicy: {{ . }}
  {{- end }}
  selector:
    matchLabels:
      {{- include "sampo.selector" $ | nindent 6 }}
{{- end }}
{{- end }}
