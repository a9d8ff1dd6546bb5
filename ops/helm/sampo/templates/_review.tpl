{{- /* Each template calls this first. It replaces .Values with a copy, which a parent does not see, and adapts values that
were written for other charts. It fails with all errors at once, and leaves the rest of its findings in .Review. */}}
{{- define "sampo.review" -}}
{{- if not (hasKey . "Review") }}
  {{- $_ := set . "Values" (deepCopy .Values) }}
  {{- $_ = set .Values "parentValues" (default list .Values.parentValues) }}
  {{- $_ = set . "Review" (dict "names" (.Files.Get "names.yaml" | fromYaml) "errors" list "warnings" list "unused" list "ofOthers" list) }}
  {{- $_ = include "sampo.sortNames" (list . "." .Values) }}
  {{- if not .Review.errors }}
    {{- range list "adoptOlderNames" "adoptImage" "adoptResources" "adoptLabels" "reviewTexts" "reviewAuth" "reviewStorage" "reviewPaths" "reviewVariables" "reviewEffects" "reviewPredecessor" }}
      {{- $_ = include (print "sampo." .) $ }}
    {{- end }}
  {{- end }}
  {{- with .Review.errors }}
    {{- fail (printf "The chart %s cannot be installed like this:\n- %s" $.Chart.Name (join "\n- " .)) }}
  {{- end }}
{{- end }}
{{- end }}

{{- /* Arguments: the context, a list of .Review, and its new element. */}}
{{- define "sampo.add" -}}
{{- $review := (first .).Review }}
{{- $_ := set $review (index . 1) (append (get $review (index . 1)) (last .) | uniq) }}
{{- end }}

{{- /* The next three take the context, a text, and a text for each %s in it. */}}
{{- define "sampo.error" -}}
{{- include "sampo.add" (list (first .) "errors" (include "sampo.format" (rest .))) }}
{{- end }}

{{- define "sampo.warn" -}}
{{- include "sampo.add" (list (first .) "warnings" (include "sampo.format" (rest .))) }}
{{- end }}

{{- /* An error, except for values that released charts have accepted: these must still install, and get a warning.
Those charts have rejected all names of other charts. */}}
{{- define "sampo.errorIfNew" -}}
{{- include (ternary "sampo.error" "sampo.warn" (hasKey (first .).Review "hasOtherNames")) . }}
{{- end }}

{{- /* For a value that asks for protection or for data in vain: as errorIfNew, but also an error for a release that has no
members yet. One that runs must still be upgraded. */}}
{{- define "sampo.errorUnlessRunning" -}}
{{- $ := first . }}
{{- $runs := or $.Release.IsUpgrade (lookup "apps/v1" "StatefulSet" $.Release.Namespace (include "sampo.fullname" $)) }}
{{- include (empty $runs | ternary "sampo.error" "sampo.errorIfNew") . }}
{{- end }}

{{- define "sampo.format" -}}
{{- $arguments := prepend (rest .) "" }}
{{- range $i, $part := splitList "%s" (first .) }}{{ index $arguments $i }}{{ $part }}{{ end }}
{{- end }}

{{- /* The findings, for the notes. Helm hides the notes of a subchart, so the StatefulSet has them as an annotation too. */}}
{{- define "sampo.findings" -}}
{{- range .Review.warnings }}

WARNING: {{ . }}.
{{- end }}
{{- with .Review.unused }}

These values of Bitnami's chart have no effect here: {{ join ", " . }}
{{- end }}
{{- with .Review.ofOthers }}

These values belong to a parent or to another chart, and have no effect here: {{ join ", " . }}
{{- end }}
{{- end }}

{{- /* YAML reads 0123456 as 42798, 1.10 as 1.1 and "no" as false, and the chart never sees what was written. Helm makes floats
of the numbers in files; the integers of --set are exact. The password counts only until its secret exists. */}}
{{- define "sampo.reviewTexts" -}}
{{- $rbac := .Values.auth.rbac }}
{{- $texts := dict "auth.rbac.rootPassword" $rbac.rootPassword "initialClusterToken" .Values.initialClusterToken "image.tag" .Values.image.tag
  "startFromSnapshot.snapshotFilename" (.Values.startFromSnapshot).snapshotFilename }}
{{- range $name, $value := $texts }}
  {{- if or (kindIs "float64" $value) (kindIs "bool" $value) }}
    {{- $installs := and (eq $name "auth.rbac.rootPassword") (include "sampo.hasRoot" $) (not $rbac.existingSecret)
      (not (lookup "v1" "Secret" $.Release.Namespace (include "sampo.fullname" $))) }}
    {{- include (empty $installs | ternary "sampo.warn" "sampo.error") (list $ "%s is a number or a boolean in YAML, which may have changed it: put it in quotes" $name) }}
  {{- end }}
{{- end }}
{{- end }}

{{- define "sampo.reviewAuth" -}}
{{- $rbac := .Values.auth.rbac }}
{{- $client := .Values.auth.client }}
{{- $token := .Values.auth.token }}
{{- $demands := has (dig "allowNoneAuthentication" "" $rbac | toString | lower) (list "false" "no") }}
{{- $unmet := empty (include "sampo.mayAuthenticate" .) | ternary "sampo.errorUnlessRunning" "sampo.warn" }}
{{- if not (include "sampo.hasRoot" .) }}
  {{- if $rbac.create }}
    {{- /* Bitnami's older charts know only "enabled", and "create" may be this chart's default. Its newer ones enable
    authentication here. A password, or a value that only they have, shows that they are meant. */}}
    {{- $meant := or $rbac.rootPassword $rbac.existingSecret $demands (not $token.enabled) }}
    {{- $finding := empty $meant | ternary "sampo.warn" "sampo.errorIfNew" }}
    {{- if and $demands (ne $unmet "sampo.warn") }}{{ $finding = $unmet }}{{ end }}
    {{- include $finding (list . "auth.rbac.enabled=false switches authentication off, although auth.rbac.create is true: give both the same value") }}
  {{- else if has (dig "allowNoneAuthentication" .Values.allowNoneAuthentication $rbac | toString | lower) (list "false" "no") }}
    {{- include $unmet (list . "auth.rbac.allowNoneAuthentication=false has no effect, and clients need no user unless a variable has the password of root: set auth.rbac.create=true") }}
  {{- else if or $rbac.rootPassword $rbac.existingSecret }}
    {{- include "sampo.warn" (list . "auth.rbac.rootPassword and existingSecret have no effect, and clients need no user: set auth.rbac.create=true") }}
  {{- end }}
{{- end }}
{{- range list "enableAuthentication" "useAutoTLS" "existingSecret" }}
  {{- if and (index $client .) (not $client.secureTransport) }}
    {{- include "sampo.errorUnlessRunning" (list $ "auth.client.%s has no effect, and clients connect without TLS: set auth.client.secureTransport=true" .) }}
  {{- end }}
{{- end }}
{{- if and $client.secureTransport $client.caFilename (not $client.enableAuthentication) }}
  {{- include "sampo.warn" (list . "auth.client.caFilename does not make members ask clients for a certificate: for that, set auth.client.enableAuthentication=true") }}
{{- end }}
{{- if and .Values.auth.peer.existingSecret (not .Values.auth.peer.secureTransport) }}
  {{- include "sampo.errorIfNew" (list . "auth.peer.existingSecret has no effect: set auth.peer.secureTransport=true") }}
{{- end }}
{{- if and $token.enabled (not (has $token.type (list "simple" "jwt"))) }}
  {{- include "sampo.errorIfNew" (list . "auth.token.type is unknown, and tokens are simple: write simple or jwt") }}
{{- end }}
{{- if and $client.secureTransport (eq (include "sampo.at" (list . "auth.tls.enabled")) "[false]") }}
  {{- include "sampo.warn" (list . "the members require TLS, but the parent connects without it: set auth.tls.enabled=true") }}
{{- end }}
{{- range $theirs, $side := dict "auth.tls.enabled" "client" "client.secureTransport" "client" "peer.secureTransport" "peer" }}
  {{- $on := include "sampo.at" (list $ $theirs) | fromJsonArray | first }}
  {{- if and $on (not (index $.Values.auth $side).secureTransport) (not (has $theirs $.Values.parentValues)) }}
    {{- include "sampo.error" (list $ "%s does not give the members TLS: also set auth.%s.secureTransport=true and auth.%s.existingSecret" $theirs $side $side) }}
  {{- end }}
{{- end }}
{{- end }}

{{- define "sampo.reviewStorage" -}}
{{- $persistence := .Values.persistence }}
{{- if and (ne (default "Delete" $persistence.reclaimPolicy) "Delete") (not (include "sampo.hasParent" .)) }}
  {{- include "sampo.error" (list . "persistence.reclaimPolicy is not supported: set persistence.storageClass to a class with that policy") }}
{{- end }}
{{- if and .Values.global.storageClass $persistence.storageClass (ne .Values.global.storageClass $persistence.storageClass) }}
  {{- include "sampo.warn" (list . "global.storageClass has no effect on the members' volumes, because persistence.storageClass is set") }}
{{- end }}
{{- range $name, $_ := .Values.global }}
  {{- $meant := include "sampo.similarName" (list $name (list "storageClass" "defaultStorageClass" "imageRegistry" "imagePullSecrets")) }}
  {{- if and $meant (ne $meant $name) }}
    {{- include "sampo.warn" (list $ "global.%s has no effect here: the chart's value is global.%s" $name $meant) }}
  {{- end }}
{{- end }}
{{- if include "sampo.ownsVolume" . }}
  {{- $_ := set .Review "unused" (without .Review.unused "volumePermissions") }}
{{- end }}
{{- with (.Values.backups).recipient }}
  {{- range join "," . | splitList "," }}
    {{- if not (regexMatch "^age1[02-9ac-hj-np-z]{58}$" (trim .)) }}
      {{- include "sampo.error" (list $ "backups.recipient is not a public key of age: give all 62 characters that \"age-keygen -y KEY_FILE\" prints") }}
    {{- end }}
  {{- end }}
{{- end }}
{{- with (.Values.backups).url }}
  {{- if and (hasPrefix "/" .) (not (include "sampo.isMounted" (list $ .))) }}
    {{- include "sampo.warn" (list $ "backups.url is a directory outside of extraVolumeMounts, so the backups are lost with the pod or its volume: give an s3:// URL") }}
  {{- else if hasPrefix "s3://BUCKET" . }}
    {{- include "sampo.warn" (list $ "backups.url has the placeholder BUCKET: give the name of your bucket") }}
  {{- end }}
{{- end }}
{{- end }}

{{- /* Values that count only together with another one. */}}
{{- define "sampo.reviewEffects" -}}
{{- $v := .Values }}
{{- $policy := default dict $v.networkPolicy }}
{{- $restore := default dict $v.startFromSnapshot }}
{{- $store := or ($v.backups).url $restore.url }}
{{- $presets := or $v.podAffinityPreset (eq (toString $v.podAntiAffinityPreset) "hard") ($v.nodeAffinityPreset).type }}
{{- $retention := default dict $v.persistentVolumeClaimRetentionPolicy }}
{{- /* Each row: whether the value is set, whether it counts, its name, and when it does not. */}}
{{- $rows := list
  (list $v.autoCompactionMode $v.autoCompactionRetention "autoCompactionMode" "without autoCompactionRetention")
  (list ($v.auth.token.privateKey).existingSecret (include "sampo.hasJwt" .) "auth.token.privateKey" "without auth.token.type=jwt")
  (list (ne (toString $v.auth.token.ttl) "10m") (include "sampo.hasJwt" .) "auth.token.ttl" "without auth.token.type=jwt")
  (list (and $v.auth.rbac.rootPassword $v.auth.rbac.existingSecret) false "auth.rbac.rootPassword" "beside auth.rbac.existingSecret")
  (list $v.auth.peer.existingPeerSecret (not (include "sampo.peerHasCertificates" .)) "auth.peer.existingPeerSecret" "beside auth.peer.existingSecret")
  (list $v.image.registry (has $v.global.imageRegistry (list nil "" $v.image.registry)) "image.registry" "beside global.imageRegistry")
  (list (eq (toString $v.podManagementPolicy) "OrderedReady") false "podManagementPolicy" "because members need each other to become ready")
  (list $presets (not $v.affinity) "A preset of affinity" "beside affinity")
  (list ($v.nodeAffinityPreset).key ($v.nodeAffinityPreset).type "nodeAffinityPreset.key" "without nodeAffinityPreset.type")
  (list ($v.nodeAffinityPreset).type (has ($v.nodeAffinityPreset).type (list "soft" "hard")) "nodeAffinityPreset.type" "except that of soft, unless it is hard")
  (list $v.persistence.storageClass $v.persistence.enabled "persistence.storageClass" "without persistence.enabled")
  (list (has "Delete" (values $retention)) $retention.enabled "persistentVolumeClaimRetentionPolicy" "without its value enabled")
  (list ($v.service.nodePorts).client (ne $v.service.type "ClusterIP") "The node port" "with service.type=ClusterIP")
  (list (has false (list $policy.allowExternal $policy.allowExternalEgress)) $policy.enabled "A restriction in networkPolicy" "without networkPolicy.enabled")
  (list $policy.ingressNSMatchLabels (not $policy.allowExternal) "networkPolicy.ingressNSMatchLabels" "without networkPolicy.allowExternal=false")
  (list $policy.ingressNSPodMatchLabels $policy.ingressNSMatchLabels "networkPolicy.ingressNSPodMatchLabels" "without networkPolicy.ingressNSMatchLabels")
  (list $policy.extraEgress (not $policy.allowExternalEgress) "networkPolicy.extraEgress" "without networkPolicy.allowExternalEgress=false")
  (list ($v.pdb).maxUnavailable (not ($v.pdb).minAvailable) "pdb.maxUnavailable" "beside pdb.minAvailable")
  (list (eq (toString ($v.pdb).maxUnavailable) "0") ($v.pdb).maxUnavailable "pdb.maxUnavailable=0" "unless it is written as 0%")
  (list ($v.backups).existingSecret $store "backups.existingSecret" "without backups.url or startFromSnapshot.url")
  (list ($v.backups).endpoint $store "backups.endpoint" "without backups.url or startFromSnapshot.url")
  (list $restore.existingClaim $restore.enabled "startFromSnapshot.existingClaim" "without startFromSnapshot.enabled")
  (list $restore.existingClaim (not $restore.url) "startFromSnapshot.existingClaim" "beside startFromSnapshot.url")
  (list (($v.disasterRecovery).pvc).existingClaim ($v.disasterRecovery).enabled "disasterRecovery.pvc" "without disasterRecovery.enabled")
}}
{{- range list "serviceMonitor" "podMonitor" "prometheusRule" "dashboard" }}
  {{- $rows = append $rows (list (index $v.metrics .).enabled $v.metrics.enabled (print "metrics." .) "without metrics.enabled") }}
{{- end }}
{{- range $rows }}
  {{- if and (first .) (not (index . 1)) }}{{ include "sampo.warn" (list $ "%s has no effect %s" (index . 2) (last .)) }}{{ end }}
{{- end }}
{{- end }}
