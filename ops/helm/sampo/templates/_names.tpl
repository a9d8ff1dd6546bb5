{{- /* Sorts the names of a group of values by names.yaml, into the lists of .Review. Arguments: the context, the path of
the group, and its values. */}}
{{- define "sampo.sortNames" -}}
{{- $ := index . 0 }}
{{- $group := index . 1 }}
{{- $names := $.Review.names }}
{{- $known := get $names.groups $group }}
{{- range $name, $value := index . 2 }}
  {{- $path := printf "%s.%s" $group $name | trimPrefix ".." }}
  {{- if and (hasKey $names.groups $path) (kindIs "map" $value) (or (has $name $known) (not (has $path $.Values.parentValues))) }}
    {{- include "sampo.sortNames" (list $ $path $value) }}
  {{- else if has $name $known }}
    {{- if and $value (hasKey $names.groups $path) }}
      {{- include "sampo.error" (list $ "%s is a group of values: set one of %s below it" $path (join ", " (get $names.groups $path))) }}
    {{- else if and (kindIs "string" $value) (eq (toString $value) "false") (has $name (list "enabled" "create")) }}
      {{- include "sampo.warn" (list $ "%s is a text, and so counts as true: write false without quotes" $path) }}
    {{- end }}
  {{- else if has $path $names.unused }}
    {{- include "sampo.add" (list $ "unused" $path) }}
  {{- else }}
    {{- $_ := set $.Review "hasOtherNames" true }}
    {{- if hasKey $names.older $path }}
    {{- else if or (has $path $names.ofOthers) (has $path $.Values.parentValues) }}
      {{- include "sampo.add" (list $ "ofOthers" $path) }}
    {{- else if not (hasKey $names.unsupported $path) }}
      {{- include "sampo.unknownName" (list $ $group $name $path $value) }}
    {{- else if include "sampo.activeValues" (list $path $value) }}
      {{- include "sampo.error" (list $ "%s is not supported: %s%s" $path (get $names.unsupported $path) (include "sampo.orOfParent" (list $ $path))) }}
    {{- else }}
      {{- include "sampo.add" (list $ "ofOthers" $path) }}
    {{- end }}
  {{- end }}
{{- end }}
{{- end }}

{{- /* An unknown name is an error, unless a parent may read it and it is not about security or storage. Arguments: the
context, the path of the group, the name, its path, and the value. */}}
{{- define "sampo.unknownName" -}}
{{- $ := index . 0 }}
{{- $group := index . 1 }}
{{- $name := index . 2 }}
{{- $path := index . 3 }}
{{- $value := index . 4 }}
{{- $guarded := $.Review.names.guarded }}
{{- $known := get $.Review.names.groups $group }}
{{- $meant := include "sampo.similarName" (list $name $known) }}
{{- $meantPath := printf "%s.%s" $group $meant | trimPrefix ".." }}
{{- $rejected := not (include "sampo.hasParent" $) }}
{{- if and $meant (or (eq (lower $meant) (lower $name)) (regexMatch $guarded $meantPath)) }}{{ $rejected = true }}{{ end }}
{{- if and (regexMatch $guarded $group) (or $value (kindIs "bool" $value)) }}{{ $rejected = true }}{{ end }}
{{- range include "sampo.activeValues" (list $path $value) | splitList " " }}
  {{- if regexMatch $guarded . }}{{ $rejected = true }}{{ end }}
{{- end }}
{{- if $rejected }}
  {{- $advice := "remove it, or use a name of the chart's values.yaml" }}
  {{- if $meant }}{{ $advice = printf "write %s" $meantPath }}
  {{- else if and $known (ne $group ".") }}{{ $advice = printf "remove it, or use one of %s" (join ", " $known) }}
  {{- end }}
  {{- include "sampo.error" (list $ "%s is unknown, and would have no effect: %s%s" $path $advice (include "sampo.orOfParent" (list $ $path))) }}
{{- else if $meant }}
  {{- include "sampo.warn" (list $ "%s has no effect here: the chart's value is %s" $path $meantPath) }}
{{- else }}
  {{- include "sampo.add" (list $ "ofOthers" $path) }}
{{- end }}
{{- end }}

{{- define "sampo.hasParent" -}}
{{- if contains "/charts/" .Template.BasePath }}yes{{ end }}
{{- end }}

{{- define "sampo.orOfParent" -}}
{{- if include "sampo.hasParent" (first .) }}. If the parent chart reads it, add {{ last . }} to the list parentValues{{ end }}
{{- end }}

{{- /* The paths of all values that are neither empty nor off. Arguments: a path and its value. */}}
{{- define "sampo.activeValues" -}}
{{- $path := first . }}
{{- $value := index . 1 }}
{{- if not (kindIs "map" $value) }}
  {{- if $value }}{{ $path }} {{ end }}
{{- else if dig "enabled" true $value }}
  {{- range $name, $inner := $value }}{{ include "sampo.activeValues" (list (printf "%s.%s" $path $name) $inner) }}{{ end }}
{{- end }}
{{- end }}

{{- /* The known name that differs only by case, and by one wrong, missing, additional or moved letter after the first.
Arguments: the name and the known ones. */}}
{{- define "sampo.similarName" -}}
{{- $forms := include "sampo.withoutOneLetter" (first .) | splitList " " }}
{{- $found := "" }}
{{- range $known := last . }}
  {{- range include "sampo.withoutOneLetter" $known | splitList " " }}
    {{- if has . $forms }}{{ $found = $known }}{{ end }}
  {{- end }}
{{- end }}
{{- $found }}
{{- end }}

{{- define "sampo.withoutOneLetter" -}}
{{- $name := lower . }}
{{- $name }}
{{- range untilStep 1 (len $name) 1 }} {{ substr 0 . $name }}{{ substr (add1 . | int) (len $name) $name }}{{ end }}
{{- end }}

{{- /* The value at a path, as JSON in a list; the list is empty if there is none. Arguments: the context and the path. */}}
{{- define "sampo.at" -}}
{{- $value := (first .).Values }}
{{- range splitList "." (last .) }}
  {{- if kindIs "map" $value }}{{ $value = index $value . }}{{ else }}{{ $value = index dict "none" }}{{ end }}
{{- end }}
{{- if or (kindIs "invalid" $value) (eq (toString $value) "") }}[]{{ else }}{{ toJson (list $value) }}{{ end }}
{{- end }}

{{- /* Gives the values with older names to those with today's. */}}
{{- define "sampo.adoptOlderNames" -}}
{{- range $old, $rule := .Review.names.older }}
  {{- range $value := include "sampo.at" (list $ $old) | fromJsonArray }}
    {{- if and (kindIs "slice" $rule.default) (not (kindIs "slice" $value)) }}{{ $value = list $value }}{{ end }}
    {{- $now := append (include "sampo.at" (list $ $rule.now) | fromJsonArray) $rule.default | first | toString }}
    {{- if eq $now (toString $value) }}
    {{- else if eq $now (toString $rule.default) }}
      {{- include "sampo.warn" (list $ "%s is an older name, and sets %s to %s" $old $rule.now (toString $value)) }}
      {{- $group := $.Values }}
      {{- range splitList "." $rule.now | initial }}{{ $group = get $group . }}{{ end }}
      {{- $_ := set $group (splitList "." $rule.now | last) $value }}
    {{- else }}
      {{- include "sampo.warn" (list $ "%s has no effect, because %s has another value: make them equal" $old $rule.now) }}
    {{- end }}
  {{- end }}
{{- end }}
{{- /* Parents also use service.port with the names of the pods. A member cannot open a port below 1024. */}}
{{- $port := int .Values.service.port }}
{{- if and (ge $port 1024) (eq $port (int .Values.service.ports.client)) (eq (int .Values.containerPorts.client) 2379) }}
  {{- $_ := set .Values.containerPorts "client" $port }}
{{- end }}
{{- end }}
