{{- include "sampo.review" . }}
{{- with .Values.networkPolicy }}
{{- if .enabled }}
{{- $name := include "sampo.fullname" $ }}
{{- $ports := $.Values.containerPorts }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  {{- include "sampo.metadata" (dict "context" $ "name" $name) | nindent 2 }}
spec:
  podSelector:
    matchLabels:
      {{- include "sampo.selector" $ | nindent 6 }}
  policyTypes: [Ingress, Egress]
  ingress:
    # Only members reach the peer port.
    - ports:
        - port: {{ $ports.peer }}
        - port: {{ $ports.client }}
      from:
        - podSelector:
            matchLabels:
              {{- include "sampo.selector" $ | nindent 14 }}
    # Probes and Prometheus
    - ports:
        - port: {{ $ports.metrics }}
    - ports:
        - port: {{ $ports.client }}
      {{- if not .allowExternal }}
      from:
        - podSelector:
            matchLabels: { {{ $name }}-client: "true"}
        {{- if .ingressNSMatchLabels }}
        - namespaceSelector:
            matchLabels:
              {{- toYaml .ingressNSMatchLabels | nindent 14 }}
          {{- with .ingressNSPodMatchLabels }}
          podSelector:
            matchLabels:
              {{- toYaml . | nindent 14 }}
          {{- end }}
        {{- end }}
      {{- end }}
    {{- with .extraIngress }}
    {{- include "sampo.render" (list $ .) | nindent 4 }}
    {{- end }}
  egress:
    {{- if .allowExternalEgress }}
    - {}
    {{- else }}
    # The DNS, the API server of Kubernetes, and the other members
    - ports:
        - {port: 53, protocol: UDP}
        - {port: 53, protocol: TCP}
        - {port: 443}
        - {port: 6443}
    - to:
        - podSelector:
            matchLabels:
              {{- include "sampo.selector" $ | nindent 14 }}
    {{- if or ($.Values.backups).url $.Values.startFromSnapshot.url }}
    {{- $backups := default dict $.Values.backups }}
    {{- $endpoint := $backups.endpoint }}
    {{- if $backups.existingSecret }}
    {{- $secret := lookup "v1" "Secret" $.Release.Namespace (include "sampo.render" (list $ $backups.existingSecret)) }}
    {{- $endpoint = default (dig "data" "AWS_ENDPOINT_URL" "" $secret | b64dec | trim) $endpoint }}
    {{- else }}
    # The agent of EKS Pod Identity
    - to: [{ipBlock: {cidr: 169.254.170.23/32}}, {ipBlock: {cidr: "fd00:ec2::23/128"}}]
      ports: [{port: 80}]
    {{- end }}
    {{- with $endpoint }}
    {{- $url := urlParse . }}
    # The store of the backups
    - ports: [{port: {{ regexFind ":[0-9]+$" $url.host | trimPrefix ":" | default (eq $url.scheme "http" | ternary 80 443) }}}]
    {{- end }}
    {{- end }}
    {{- with .extraEgress }}
    {{- include "sampo.render" (list $ .) | nindent 4 }}
    {{- end }}
    {{- end }}
{{- end }}
{{- end }}
