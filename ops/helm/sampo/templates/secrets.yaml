{{- include "sampo.review" . }}
{{- /* Random values stay when the release is upgraded. The password also outlives the release, as the volumes do, whose
data it opens. */}}
{{- $name := include "sampo.fullname" . }}
{{- if and (include "sampo.hasRoot" $) (not .Values.auth.rbac.existingSecret) }}
{{- $old := lookup "v1" "Secret" .Release.Namespace $name }}
{{- $password := default (randAlphaNum 20) (include "sampo.rootPassword" .) | b64enc }}
apiVersion: v1
kind: Secret
metadata:
  {{- include "sampo.metadata" (dict "context" . "name" $name "annotations" (dict "helm.sh/resource-policy" "keep")) | nindent 2 }}
data:
  etcd-root-password: {{ dig "data" "etcd-root-password" $password $old }}
---
{{- end }}
{{- if not (or (include "sampo.peerHasCertificates" .) .Values.auth.peer.existingPeerSecret) }}
{{- $old := lookup "v1" "Secret" .Release.Namespace (printf "%s-peer" $name) }}
apiVersion: v1
kind: Secret
metadata:
  {{- include "sampo.metadata" (dict "context" . "name" (printf "%s-peer" $name)) | nindent 2 }}
data:
  peer-secret: {{ dig "data" "peer-secret" (randAlphaNum 64 | b64enc) $old }}
{{- end }}
{{- with .Values.auth.token }}
{{- if and (include "sampo.hasJwt" $) (not .privateKey.existingSecret) }}
{{- $kind := get (dict "RS256" "rsa" "RS384" "rsa" "RS512" "rsa" "PS256" "rsa" "PS384" "rsa" "PS512" "rsa" "ES256" "ecdsa") .signMethod }}
{{- if not $kind }}
{{- fail "auth.token.type=jwt needs a secret with the private key: auth.token.privateKey.existingSecret" }}
{{- end }}
{{- $old := lookup "v1" "Secret" $.Release.Namespace (printf "%s-jwt-token" $name) }}
---
apiVersion: v1
kind: Secret
metadata:
  {{- include "sampo.metadata" (dict "context" $ "name" (printf "%s-jwt-token" $name)) | nindent 2 }}
data:
  {{ .privateKey.filename }}: {{ with dig "data" .privateKey.filename "" $old }}{{ . }}{{ else }}{{ genPrivateKey $kind | b64enc }}{{ end }}
{{- end }}
{{- end }}
