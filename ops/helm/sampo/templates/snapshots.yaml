{{- include "sampo.review" . }}
{{- $name := include "sampo.fullname" . }}
{{- /* The name of a CronJob has at most 52 characters. The hash keeps releases with a common prefix apart. */}}
{{- $job := printf "%s-snapshotter" $name }}
{{- if gt (len $job) 52 }}{{ $job = printf "%s-%s-snapshotter" (trunc 33 $name | trimAll "-.") (sha256sum $name | trunc 6) }}{{ end }}
{{- $client := .Values.auth.client }}
{{- with .Values.disasterRecovery }}
{{- if .enabled }}
apiVersion: batch/v1
kind: CronJob
metadata:
  {{- include "sampo.metadata" (dict "context" $ "name" $job) | nindent 2 }}
spec:
  schedule: {{ .cronjob.schedule | quote }}
  concurrencyPolicy: Forbid
  successfulJobsHistoryLimit: {{ .cronjob.historyLimit }}
  jobTemplate:
    spec:
      template:
        metadata:
          labels:
            app.kubernetes.io/name: {{ include "sampo.name" $ }}
            app.kubernetes.io/instance: {{ quote $.Release.Name }}
            app.kubernetes.io/component: snapshotter
            {{ $name }}-client: "true"
            {{- with .cronjob.podLabels }}
            {{- include "sampo.render" (list $ .) | nindent 12 }}
            {{- end }}
          {{- with .cronjob.podAnnotations }}
          annotations:
            {{- include "sampo.render" (list $ .) | nindent 12 }}
          {{- end }}
        spec:
          restartPolicy: OnFailure
          automountServiceAccountToken: false
          {{- with .cronjob.serviceAccountName }}
          serviceAccountName: {{ . }}
          {{- end }}
          {{- include "sampo.pullSecrets" $ | nindent 10 }}
          {{- with .cronjob.nodeSelector }}
          nodeSelector:
            {{- toYaml . | nindent 12 }}
          {{- end }}
          {{- with .cronjob.tolerations }}
          tolerations:
            {{- toYaml . | nindent 12 }}
          {{- end }}
          {{- include "sampo.securityContext" (list $ $.Values.podSecurityContext) | nindent 10 }}
          containers:
            - name: snapshotter
              image: {{ include "sampo.image" $ }}
              imagePullPolicy: {{ $.Values.image.pullPolicy }}
              {{- if .cronjob.command }}
              command:
                {{- include "sampo.render" (list $ .cronjob.command) | nindent 16 }}
              {{- else }}
              # The first member that responds gives the backup. The newest files are kept, and so is every file with a higher
              # revision than the new one: it is from before the cluster lost its data.
              command: [bash, -euc]
              args:
                - |
                  revision() { sampo snapshot status "$1" -w json | sed -n 's/.*"revision":\([0-9]*\).*/\1/p'; }
                  file=$FOLDER/db-$(date -u +%Y-%m-%d_%H-%M)
                  [[ ! -e $file ]] || file+=-$(date -u +%S)
                  for member in $MEMBERS; do
                    sampo snapshot save "$file" --endpoints="$member" || continue
                    new=$(revision "$file")
                    ls -1 "$FOLDER"/db-* | sort -r | tail -n "+$((KEEP + 1))" | while read -r old; do
                      was=$(revision "$old")
                      if [[ $old == *.part ]] || [[ -n $was && $was -le ${new:-0} ]]; then
                        rm -- "$old"
                      else
                        echo "keeping $old: it has revision ${was:-unknown}, and the cluster only $new"
                      fi
                    done
                    exit 0
                  done
                  exit 1
              {{- end }}
              env:
                {{- if include "sampo.hasRoot" $ }}
                - {name: ETCDCTL_USER, value: root}
                - name: ETCDCTL_PASSWORD
                  valueFrom: {secretKeyRef: {name: {{ include "sampo.passwordSecret" $ }}, key: {{ include "sampo.passwordKey" $ }}}}
                {{- end }}
                {{- if and $client.secureTransport $client.existingSecret }}
                - {name: ETCDCTL_CACERT, value: /certs/client/{{ default "ca.crt" $client.caFilename }}}
                - {name: ETCDCTL_CERT, value: /certs/client/{{ $client.certFilename }}}
                - {name: ETCDCTL_KEY, value: /certs/client/{{ $client.certKeyFilename }}}
                {{- else if $client.secureTransport }}
                - {name: ETCDCTL_INSECURE_SKIP_TLS_VERIFY, value: "true"}
                {{- end }}
                - name: MEMBERS
                  value: >-
                    {{- range until (int $.Values.replicaCount) }}
                    {{ include "sampo.clientScheme" $ }}://{{ $name }}-{{ . }}.{{ include "sampo.domain" $ }}:{{ $.Values.containerPorts.client }}
                    {{- end }}
                - {name: FOLDER, value: {{ .cronjob.snapshotsDir }}}
                - {name: KEEP, value: {{ .cronjob.snapshotHistoryLimit | quote }}}
              {{- include "sampo.securityContext" (list $ $.Values.containerSecurityContext) | nindent 14 }}
              resources:
                {{- toYaml .cronjob.resources | nindent 16 }}
              volumeMounts:
                - name: snapshots
                  mountPath: {{ .cronjob.snapshotsDir }}
                  {{- with .pvc.subPath }}
                  subPath: {{ . }}
                  {{- end }}
                - {name: tmp, mountPath: /tmp}
                {{- if $client.existingSecret }}
                - {name: client-certificates, mountPath: /certs/client, readOnly: true}
                {{- end }}
          volumes:
            - {name: tmp, emptyDir: {}}
            - name: snapshots
              persistentVolumeClaim:
                claimName: {{ if .pvc.existingClaim }}{{ include "sampo.render" (list $ .pvc.existingClaim) }}{{ else }}{{ $name }}-snapshotter{{ end }}
            {{- with $client.existingSecret }}
            - {name: client-certificates, secret: {secretName: {{ tpl . $ }}, defaultMode: {{ include "sampo.secretMode" $ }}}}
            {{- end }}
{{- if not .pvc.existingClaim }}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  {{- include "sampo.metadata" (dict "context" $ "name" (printf "%s-snapshotter" $name) "unselected" true "labels" (dict "app.kubernetes.io/component" "backups") "annotations" (dict "helm.sh/resource-policy" "keep")) | nindent 2 }}
spec:
  accessModes: {{ toJson (default (list "ReadWriteOnce") .pvc.accessModes) }}
  resources: {requests: {storage: {{ .pvc.size }}}}
  {{- with default (include "sampo.defaultStorageClass" $) .pvc.storageClassName }}
  storageClassName: {{ . | quote }}
  {{- end }}
{{- end }}
{{- end }}
{{- end }}
