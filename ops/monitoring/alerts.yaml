# Alert rules for Prometheus. They select the jobs whose names contain etcd or sampo; the Helm chart selects its own pods
# instead. The members of one cluster are those with the same labels namespace and job. etcd's own rules work beside these,
# and add alerts about latency.
groups:
  - name: sampo
    rules:
      - alert: SampoMemberDown
        expr: up{job=~".*(etcd|sampo).*"} == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          description: "Member {{ $labels.instance }} does not respond. Start it; sampo doctor tells more."
      # A pod that is Pending or gone is no target, and so has no series up.
      - alert: SampoMemberMissing
        expr: >-
          max by (namespace, job) (sampo_cluster_members{job=~".*(etcd|sampo).*"})
          > count by (namespace, job) (up{job=~".*(etcd|sampo).*"})
        for: 5m
        labels: {severity: warning}
        annotations:
          description: "A member of {{ $labels.job }} is not scraped: its pod is Pending or gone, or it was added and never started."
      - alert: SampoNoMembers
        expr: absent(up{job=~".*(etcd|sampo).*"})
        for: 5m
        labels: {severity: critical}
        annotations:
          description: "No member is scraped: all pods are Pending or gone."
      - alert: SampoPeerUnreachable
        expr: >-
          sampo_peer_connected{job=~".*(etcd|sampo).*"} == 0
          and on (namespace, job, From) label_replace(etcd_server_id, "From", "$1", "server_id", "(.*)")
        for: 5m
        labels: {severity: warning}
        annotations:
          description: "Member {{ $labels.instance }} does not hear the member {{ $labels.From }}, which runs. Check the network and the peer secrets."
      - alert: SampoClusterSplit
        expr: >-
          count by (namespace, job) (count by (namespace, job, cluster_id) (sampo_cluster_identity{job=~".*(etcd|sampo).*"})) > 1
          or count by (namespace, job)
          (count by (namespace, job, timeline) (sampo_cluster_identity{job=~".*(etcd|sampo).*", timeline!=""})) > 1
          or max by (namespace, job) (sampo_diverged_peers{job=~".*(etcd|sampo).*"}) > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          description: "The members of {{ $labels.job }} are two clusters, or have two histories. Delete nothing, and run sampo doctor with all endpoints."
      - alert: SampoClusterRecovered
        expr: min by (namespace, job, kind) (sampo_recovery_age_seconds{job=~".*(etcd|sampo).*"}) < 3600
        labels: {severity: warning}
        annotations:
          description: "{{ $labels.job }} was restored or continued ({{ $labels.kind }}), and may lack its last writes. sampo doctor names the time of its state."
      - alert: SampoDataLost
        expr: sampo_lost_data{job=~".*(etcd|sampo).*"} == 1
        for: 5m
        labels: {severity: critical}
        annotations:
          description: "Member {{ $labels.instance }} has lost its data, and does not vote before all other members run. Run sampo doctor."
      - alert: SampoMemberBehind
        expr: >-
          max by (namespace, job) (etcd_server_proposals_committed_total{job=~".*(etcd|sampo).*"})
          - on (namespace, job) group_right etcd_server_proposals_applied_total > 10000
          and on (namespace, job, instance) etcd_server_has_leader == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          description: "Member {{ $labels.instance }} lacks {{ $value }} entries. Its disk, CPU or network is too slow."
      - alert: SampoNoLeader
        expr: etcd_server_has_leader{job=~".*(etcd|sampo).*"} == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          description: "Member {{ $labels.instance }} has no leader, and serves no writes. It is cut off, or most members are down. Run sampo doctor."
      - alert: SampoMemberWithdrawn
        expr: sampo_withdrawn{job=~".*(etcd|sampo).*"} == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          description: "Member {{ $labels.instance }} sends its clients to other members ({{ $labels.cause }}). Run sampo doctor."
      - alert: SampoQuotaLow
        expr: >-
          etcd_mvcc_db_total_size_in_use_in_bytes{job=~".*(etcd|sampo).*"} / etcd_server_quota_backend_bytes > 0.9
        for: 10m
        labels: {severity: critical}
        annotations:
          description: "Member {{ $labels.instance }} rejects writes, or soon will. Compact, or increase --quota-backend-bytes."
      - alert: SampoRunawayPrefix
        expr: sampo_runaway_prefix_bytes{job=~".*(etcd|sampo).*", writer!=""} > 0
        labels: {severity: critical}
        annotations:
          description: "Prefix {{ $labels.prefix }} fills the store, and member {{ $labels.instance }} rejects its new keys. Stop the writer {{ $labels.writer }}, and delete them."
      - alert: SampoPrefixQuotaLow
        expr: sampo_prefix_quota_used_ratio{job=~".*(etcd|sampo).*"} > 0.9
        for: 10m
        labels: {severity: warning}
        annotations:
          description: "Prefix {{ $labels.prefix }} is near its quota at member {{ $labels.instance }}. Delete keys, or increase --prefix-quota."
      - alert: SampoKeyMemoryLow
        expr: sampo_index_memory_bytes{job=~".*(etcd|sampo).*"} / sampo_index_memory_limit_bytes > 0.9
        for: 10m
        labels: {severity: critical}
        annotations:
          description: "The index of member {{ $labels.instance }} is almost full. Compact, or give the member more memory."
      - alert: SampoNoSpace
        expr: >-
          count by (namespace, job)
          (etcd_debugging_server_alarms{job=~".*(etcd|sampo).*"} and etcd_debugging_server_alarms{alarm_type="NOSPACE"})
        for: 1m
        labels: {severity: critical}
        annotations:
          description: "{{ $labels.job }} has the NOSPACE alarm, and rejects writes. Run sampo doctor."
      - alert: SampoCorrupt
        expr: >-
          count by (namespace, job, server_id)
          (etcd_debugging_server_alarms{job=~".*(etcd|sampo).*"} and etcd_debugging_server_alarms{alarm_type="CORRUPT"})
        for: 1m
        labels: {severity: critical}
        annotations:
          description: "{{ $labels.job }} has the CORRUPT alarm for the member {{ $labels.server_id }}. Run sampo doctor."
      - alert: SampoEntryRejected
        expr: increase(sampo_refused_entries_total{job=~".*(etcd|sampo).*"}[1h]) > 0
        labels: {severity: warning}
        annotations:
          description: "Member {{ $labels.instance }} has rejected a log entry because of a bug. sampo endpoint status names it."
      - alert: SampoDiskFull
        expr: sampo_disk_free_bytes{job=~".*(etcd|sampo).*"} < sampo_disk_reserve_bytes
        for: 1m
        labels: {severity: critical}
        annotations:
          description: "The disk of member {{ $labels.instance }} is full, and it rejects writes. Free some space, or enlarge the volume."
      - alert: SampoDiskLow
        expr: >-
          sampo_disk_free_bytes{job=~".*(etcd|sampo).*"} < 2 * sampo_disk_reserve_bytes
          unless sampo_disk_free_bytes < sampo_disk_reserve_bytes
        for: 10m
        labels: {severity: warning}
        annotations:
          description: "The disk of member {{ $labels.instance }} is almost full. Free some space, or enlarge the volume."
      - alert: SampoDiskStalls
        expr: >-
          sampo_disk_stalled{job=~".*(etcd|sampo).*"} == 1
          or increase(sampo_disk_stalls_total{job=~".*(etcd|sampo).*"}[15m]) > 3
        for: 1m
        labels: {severity: critical}
        annotations:
          description: "The disk of member {{ $labels.instance }} stalls. Look at the disk, and at the log of the operating system."
      - alert: SampoDiskSlow
        expr: >-
          histogram_quantile(0.99, sum by (namespace, job, instance, le)
          (rate(etcd_disk_wal_fsync_duration_seconds_bucket{job=~".*(etcd|sampo).*"}[5m]))) > 0.128
        for: 15m
        labels: {severity: warning}
        annotations:
          description: "Member {{ $labels.instance }} needs {{ $value | humanizeDuration }} for a sync (p99). Give it a faster disk."
      - alert: SampoClientMemoryLow
        expr: sampo_client_memory_bytes{job=~".*(etcd|sampo).*"} / sampo_client_memory_limit_bytes > 0.75
        for: 15m
        labels: {severity: warning}
        annotations:
          description: "The clients of member {{ $labels.instance }} hold most of the memory that they may. sampo top names them."
      - alert: SampoManyConnections
        expr: sampo_client_connections{job=~".*(etcd|sampo).*"} / sampo_client_connections_limit > 0.75
        for: 15m
        labels: {severity: warning}
        annotations:
          description: "Member {{ $labels.instance }} nears its limit of connections. Raise sampo.limits.max-connections and ulimit -n."
      - alert: SampoManyRemotingClients
        expr: sampo_remoting_clients{job=~".*(etcd|sampo).*"} / sampo_remoting_clients_limit > 0.75
        for: 15m
        labels: {severity: warning}
        annotations:
          description: "Member {{ $labels.instance }} nears its limit of remoting clients. Connect some to the client port, or add memory."
      - alert: SampoWatchStreamAlmostFull
        expr: sampo_watch_fullest_stream_ratio{job=~".*(etcd|sampo).*"} > 0.75
        for: 15m
        labels: {severity: warning}
        annotations:
          description: "A stream at member {{ $labels.instance }} nears sampo.watch.max-watchers-per-stream. Its client may leak watchers."
      - alert: SampoBackupIsOld
        expr: sampo_backup_age_seconds{job=~".*(etcd|sampo).*"} > 2 * sampo_backup_interval_seconds
        for: 10m
        labels: {severity: warning}
        annotations:
          description: "Member {{ $labels.instance }} has not saved a backup for twice the interval. Its log has the reason."
      - alert: SampoArchiveLags
        expr: >-
          sampo_archive_lag_seconds{job=~".*(etcd|sampo).*"} > 30
          and on (namespace, job, instance) etcd_server_has_leader == 1
        for: 2m
        labels: {severity: warning}
        annotations:
          description: "A restore from the archive of member {{ $labels.instance }} would lose {{ $value | humanizeDuration }}. Its log has the reason."
      - alert: SampoBackupNotRestorable
        expr: >-
          (sampo_backup_restorable{job=~".*(etcd|sampo).*"} == 0
          or sampo_backup_auto_restore_ready{job=~".*(etcd|sampo).*"} == 0)
          and on (namespace, job, instance) etcd_server_has_leader == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          description: "The files of member {{ $labels.instance }} have a gap or no backup, or cannot be read, or its automatic restore would fail. sampo doctor has the reason."
      - alert: SampoBackupDeletionFails
        expr: sampo_backup_deletion_failing{job=~".*(etcd|sampo).*"} > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          description: "Member {{ $labels.instance }} cannot delete obsolete backups. Its log has the reason."
      - alert: SampoSecondBackupWriter
        expr: sampo_backup_second_writer{job=~".*(etcd|sampo).*"} > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          description: "Another process writes the backups of member {{ $labels.instance }}. Give it another --backup-dir."
      - alert: SampoClusterEmptied
        expr: max by (namespace, job) (sampo_backup_stranded_keys{job=~".*(etcd|sampo).*"}) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          description: "{{ $labels.job }} has started empty beside backups with {{ $value }} keys. Run sampo doctor."
      - alert: SampoCertificateExpires
        expr: >-
          sampo_client_certificate_expiry_seconds{job=~".*(etcd|sampo).*"} < 7 * 86400
          or sampo_peer_certificate_expiry_seconds{job=~".*(etcd|sampo).*"} < 7 * 86400
        for: 10m
        labels: {severity: warning}
        annotations:
          description: "A certificate of member {{ $labels.instance }}, or its CA, expires within a week. Replace its files."
      # The labels user and client have values only with --metrics=extensive.
      - alert: SampoClientCertificateExpires
        expr: min by (namespace, job, user, client) (sampo_expiring_client_seconds{job=~".*(etcd|sampo).*"}) < 7 * 86400
        for: 10m
        labels: {severity: warning}
        annotations:
          description: "The certificate of {{ if $labels.client }}the client {{ $labels.user }} at {{ $labels.client }}{{ else }}a client{{ end }} of {{ $labels.job }}, or its CA, expires within a week. Renew it; sampo doctor names each such client."
