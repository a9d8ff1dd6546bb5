{{- /* What the chart does with values, and with releases, that were made for Bitnami's chart for etcd. */}}

{{- /* A parent's values name an image of etcd, which cannot run with the chart's variables. Its parts give way to those of
Sampo's image. Somebody may have pushed Sampo as "etcd", so that name alone proves nothing. */}}
{{- define "sampo.adoptImage" -}}
{{- $image := .Values.image }}
{{- $repository := toString $image.repository }}
{{- $tag := toString $image.tag }}
{{- $namedEtcd := regexMatch "etcd$" $repository }}
{{- $ofBitnami := regexMatch "^3[.][0-9]+[.][0-9]+(-[a-z]+-[0-9]+)?-r[0-9]+$" $tag }}
{{- $replaced := dict }}
{{- if or (regexMatch "(^|/)(bitnami[a-z]*|milvusdb|openebs|coreos|etcd-development)[/-]etcd$" $repository) (and $namedEtcd (or $ofBitnami (regexMatch "^v?3[.][0-6]([.-]|$)" $tag))) }}
  {{- $replaced = dict "repository" "sampo" "digest" "" }}
  {{- if regexMatch "^(latest$|v?3([.]|$))" $tag }}{{ $_ := set $replaced "tag" "" }}{{ end }}
  {{- if regexMatch "^((.*[.])?(docker|quay|gcr|k8s)[.]io|public[.]ecr[.]aws)$" (toString $image.registry) }}{{ $_ := set $replaced "registry" "" }}{{ end }}
{{- else if $ofBitnami }}
  {{- $replaced = dict "tag" "" }}
{{- else if or $namedEtcd (regexMatch "^v?3[.]" $tag) }}
  {{- include "sampo.warn" (list . "the image %s looks like one of etcd, but must be Sampo's: check image.repository and image.tag" (include "sampo.image" .)) }}
{{- end }}
{{- if $replaced }}
  {{- $given := include "sampo.image" . }}
  {{- range $part, $value := $replaced }}{{ $_ := set $image $part $value }}{{ end }}
  {{- include "sampo.warn" (list . "%s names an image of etcd, so the pods run %s instead: set image.registry, image.repository and image.tag to your image of Sampo" $given (include "sampo.image" .)) }}
{{- end }}
{{- end }}

{{- /* Bitnami's chart has no default resources, so values files often set only requests or only limits. Kubernetes rejects
a request above its limit, so a default gives way. */}}
{{- define "sampo.adoptResources" -}}
{{- $requests := default dict (.Values.resources).requests }}
{{- $limits := default dict (.Values.resources).limits }}
{{- range $kind, $default := dict "cpu" "500m" "memory" "1Gi" }}
  {{- $request := get $requests $kind }}
  {{- $limit := get $limits $kind }}
  {{- if and $request $limit (gt (include "sampo.quantity" $request | float64) (include "sampo.quantity" $limit | float64)) }}
    {{- if eq (toString $request) $default }}{{ $_ := set $requests $kind $limit }}
    {{- else if and (eq $kind "memory") (eq (toString $limit) $default) }}{{ $_ := set $limits $kind $request }}
    {{- end }}
  {{- end }}
{{- end }}
{{- if and $limits.memory (lt (include "sampo.quantity" $limits.memory | float64) (include "sampo.quantity" "256Mi" | float64)) }}
  {{- include "sampo.warn" (list . "resources.limits.memory is less than a member needs: give it at least 256Mi") }}
{{- end }}
{{- end }}

{{- /* A quantity of Kubernetes as a number. */}}
{{- define "sampo.quantity" -}}
{{- $unit := regexFind "[a-zA-Z]+$" (toString .) }}
{{- $factors := dict "m" 0.001 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "Ki" 1024 "Mi" 1048576 "Gi" 1073741824 "Ti" 1099511627776 }}
{{- mulf (trimSuffix $unit (toString .) | float64) (default 1 (get $factors $unit)) }}
{{- end }}

{{- /* The selector of the StatefulSet cannot change, so its labels stay the chart's. */}}
{{- define "sampo.adoptLabels" -}}
{{- range $group := list "podLabels" "commonLabels" }}
  {{- $labels := default dict (index $.Values $group) }}
  {{- range $label, $own := include "sampo.selector" $ | fromYaml }}
    {{- if and (hasKey $labels $label) (ne (include "sampo.render" (list $ (get $labels $label))) $own) }}
      {{- $_ := unset $labels $label }}
      {{- include "sampo.warn" (list $ "%s has no effect on %s, which selects the pods and is %s" $group $label $own) }}
    {{- end }}
  {{- end }}
{{- end }}
{{- end }}

{{- /* Whether an init container gives the volume to the member's user, as volumes that ignore fsGroup need. It runs as root,
which a namespace may forbid, so releases with Sampo's own name stay without it. */}}
{{- define "sampo.ownsVolume" -}}
{{- $asEtcd := has "etcd" (list .Chart.Name .Values.nameOverride) }}
{{- $asked := and (kindIs "map" .Values.volumePermissions) (.Values.volumePermissions).enabled }}
{{- if and $asEtcd $asked .Values.persistence.enabled (not (include "sampo.platformChoosesUser" .)) }}yes{{ end }}
{{- end }}

{{- /* Whether a path is in one of extraVolumeMounts, or above it. Arguments: the context and the path. */}}
{{- define "sampo.isMounted" -}}
{{- $path := print (clean (last .)) "/" }}
{{- range include "sampo.list" (list (first .) "extraVolumeMounts") | fromYamlArray }}
  {{- $mount := print (clean (toString .mountPath)) "/" }}
  {{- if or (hasPrefix $mount $path) (hasPrefix $path $mount) }}yes{{ end }}
{{- end }}
{{- end }}

{{- /* A path of Bitnami's image that a text names, and that no volume provides. Arguments: the context and the text. */}}
{{- define "sampo.missingPath" -}}
{{- $missing := "" }}
{{- range regexFindAll "(^|[^\\w./-])(/opt)?/bitnami/[\\w./-]*" (last .) -1 }}
  {{- $path := regexFind "/.*" . }}
  {{- if not (include "sampo.isMounted" (list (first $) $path)) }}{{ $missing = $path }}{{ end }}
{{- end }}
{{- $missing }}
{{- end }}

{{- define "sampo.reviewPaths" -}}
{{- range $name := list "command" "args" "customStartupProbe" "customLivenessProbe" "customReadinessProbe" "lifecycleHooks" "disasterRecovery.cronjob.command" }}
  {{- with include "sampo.missingPath" (list $ (include "sampo.at" (list $ $name))) }}
    {{- /* A pod survives a hook that fails when it stops. */}}
    {{- $finding := has $name (list "lifecycleHooks" "disasterRecovery.cronjob.command") | ternary "sampo.errorIfNew" "sampo.error" }}
    {{- include $finding (list $ "%s needs %s, which only Bitnami's image has: remove that value" $name .) }}
  {{- end }}
{{- end }}
{{- $used := toJson (list .Values.extraEnvVars .Values.command .Values.args) }}
{{- range include "sampo.list" (list . "extraVolumeMounts") | fromYamlArray }}
  {{- if and (regexMatch "^(/opt)?/bitnami(/etcd(/(data|conf)(/.*)?)?)?/?$" (toString .mountPath)) (not (contains (clean .mountPath) $used)) }}
    {{- include "sampo.errorIfNew" (list $ "extraVolumeMounts has %s, where a member neither reads nor writes: its data are in the volume of persistence, and its settings in extraEnvVars" .mountPath) }}
  {{- end }}
{{- end }}
{{- $absent := list "empty-dir" "configuration" "etcd-client-certs" "etcd-peer-certs" "etcd-jwt-token" "etcd-secrets" "snapshot-volume" "init-snapshot-volume" }}
{{- range include "sampo.list" (list . "extraVolumes") | fromYamlArray }}{{ $absent = without $absent .name }}{{ end }}
{{- range include "sampo.list" (list . "extraVolumeClaimTemplates") | fromYamlArray }}{{ $absent = without $absent (.metadata).name }}{{ end }}
{{- range $group := list "initContainers" "sidecars" }}
  {{- range $container := include "sampo.list" (list $ $group) | fromYamlArray }}
    {{- $mounted := list }}
    {{- range .volumeMounts }}
      {{- $mounted = append $mounted .name }}
      {{- if has .name $absent }}
        {{- include "sampo.error" (list $ "%s: %s mounts %s, a volume of Bitnami's chart: add it to extraVolumes, or remove the mount" $group $container.name .name) }}
      {{- end }}
    {{- end }}
    {{- if and (has "data" $mounted) (regexMatch "etcd(ctl|utl)|/member|member_id" (toJson (list .command .args))) }}
      {{- include "sampo.warn" (list $ "%s: %s may expect files of etcd in the volume, but finds Sampo's: check that it does no harm there" $group .name) }}
    {{- end }}
  {{- end }}
{{- end }}
{{- end }}

{{- define "sampo.reviewVariables" -}}
{{- range include "sampo.list" (list . "extraEnvVars") | fromYamlArray }}
  {{- $value := default "" .value | toString }}
  {{- $missing := include "sampo.missingPath" (list $ $value) }}
  {{- if and $missing (regexMatch "^ETCD_(DATA_DIR|AUTH_TOKEN|.*(CONFIG|CERT|KEY|CA|CRL|PASSWORD)_FILE)$" .name) }}
    {{- include "sampo.error" (list $ "extraEnvVars: %s needs %s, which only Bitnami's chart has: remove the variable, and use the values of persistence and auth" .name $missing) }}
  {{- else if and (eq .name "ETCD_DATA_DIR") (hasPrefix "/" $value) (not (hasPrefix "/var/lib/etcd/" (print $value "/"))) (not (include "sampo.isMounted" (list $ $value))) }}
    {{- include "sampo.errorIfNew" (list $ "extraEnvVars: ETCD_DATA_DIR is outside of the volume, so the data are lost with the pod: remove the variable") }}
  {{- else if and (eq .name "ETCD_INITIAL_CLUSTER_STATE") (has $value (list "new" "existing")) }}
    {{- include "sampo.errorIfNew" (list $ "extraEnvVars: with ETCD_INITIAL_CLUSTER_STATE=%s, pods do not add themselves to the cluster: remove the variable" $value) }}
  {{- else if and (regexMatch "^ETCD_(START_FROM_SNAPSHOT|DISASTER_RECOVERY)$" .name) (has (lower $value) (list "yes" "true" "1")) }}
    {{- include "sampo.errorUnlessRunning" (list $ "extraEnvVars: %s is not for this chart: use the values of startFromSnapshot and disasterRecovery" .name) }}
  {{- else if and (eq .name "ALLOW_NONE_AUTHENTICATION") (has (lower $value) (list "no" "false" "0")) (not (include "sampo.hasRoot" $)) (not (include "sampo.mayAuthenticate" $)) }}
    {{- include "sampo.errorUnlessRunning" (list $ "extraEnvVars: ALLOW_NONE_AUTHENTICATION asks for authentication, which is off, so the pods stop: set auth.rbac.create=true") }}
  {{- else if or $missing (and (eq .name "ALLOW_NONE_AUTHENTICATION") (not (has (lower $value) (list "no" "false" "0")))) (regexMatch "^(BITNAMI_.*|GO(MAXPROCS|GC|MEMLIMIT)|ETCD_(ON_K8S|CLUSTER_DOMAIN|DISABLE_(PRESTOP|STORE_MEMBER_ID)))$" .name) }}
    {{- include "sampo.add" (list $ "unused" (print "extraEnvVars." .name)) }}
  {{- end }}
{{- end }}
{{- end }}

{{- /* Rejects the place of a cluster of etcd, before Helm changes its services. Tools that only render the chart see no
objects; then Kubernetes rejects the new selector, and a member rejects a volume with etcd's data. */}}
{{- define "sampo.reviewPredecessor" -}}
{{- $name := include "sampo.fullname" . }}
{{- $expected := include "sampo.uncutName" (list . .Chart.Name) }}
{{- if ne $name $expected }}
  {{- include "sampo.errorIfNew" (list . "the service is %s, because %s has more than 50 characters: if clients expect that name, shorten the name of the release" $name $expected) }}
{{- end }}
{{- if not (has .Values.namespaceOverride (list nil "" .Release.Namespace)) }}
  {{- include "sampo.errorIfNew" (list . "namespaceOverride has no effect: install the release with --namespace") }}
{{- end }}
{{- $guide := "Sampo cannot use etcd's volumes. Move the data by a backup: see \"Moving from Bitnami's chart\" in docs/guides/kubernetes.md" }}
{{- $component := "app.kubernetes.io/component" }}
{{- $set := lookup "apps/v1" "StatefulSet" .Release.Namespace $name }}
{{- if not $set }}
  {{- /* Bitnami's chart gives the same release another name. A backup that is restored has its data. */}}
  {{- $names := list $name }}
  {{- if not (or (include "sampo.hasParent" .) (.Values.startFromSnapshot).enabled) }}
    {{- $names = append $names (include "sampo.uncutName" (list . "etcd")) | uniq }}
  {{- end }}
  {{- range $former := $names }}
    {{- $claim := printf "data-%s-0" $former }}
    {{- $set := lookup "apps/v1" "StatefulSet" $.Release.Namespace $former }}
    {{- $labels := dig "spec" "selector" "matchLabels" dict $set }}
    {{- if and (not $set) (or (eq $former $name) $.Release.IsUpgrade) (contains "etcd" (print $former $.Chart.Name)) }}
      {{- $labels = dig "metadata" "labels" dict (lookup "v1" "PersistentVolumeClaim" $.Release.Namespace $claim) }}
    {{- end }}
    {{- if and (eq (get $labels "app.kubernetes.io/instance") $.Release.Name) (ne (get $labels $component) "member") }}
      {{- if $set }}
        {{- include "sampo.error" (list $ "the StatefulSet %s of this release runs etcd. %s" $former $guide) }}
      {{- else if has "etcd" (list (get $labels $component) (get $labels "app.kubernetes.io/name")) }}
        {{- include "sampo.error" (list $ "the claim %s is from a cluster of etcd. %s. If it no longer has etcd's data, run: kubectl --namespace %s label --overwrite pvc %s %s=member" $claim $guide $.Release.Namespace $claim $component) }}
      {{- end }}
    {{- end }}
  {{- end }}
{{- else if ne (dig "spec" "selector" "matchLabels" $component "" $set) "member" }}
  {{- include "sampo.error" (list . "the StatefulSet %s is from another chart. %s" $name $guide) }}
{{- end }}
{{- end }}
