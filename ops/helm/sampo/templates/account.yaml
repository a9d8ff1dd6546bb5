{{- include "sampo.review" . }}
{{- $name := include "sampo.fullname" . }}
{{- with .Values.serviceAccount }}
{{- if .create }}
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "sampo.metadata" (dict "context" $ "name" (include "sampo.serviceAccount" $) "annotations" .annotations "labels" .labels) | nindent 2 }}
automountServiceAccountToken: false
---
{{- end }}
{{- end }}
# A pod asks which other pods may have a cluster, and at shutdown whether it will come back.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  {{- include "sampo.metadata" (dict "context" . "name" $name) | nindent 2 }}
rules:
  - apiGroups: [apps]
    resources: [statefulsets]
    resourceNames: [{{ $name }}]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  {{- include "sampo.metadata" (dict "context" . "name" $name) | nindent 2 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}}
subjects:
  - {kind: ServiceAccount, name: {{ include "sampo.serviceAccount" . }}, namespace: {{ .Release.Namespace }}}
