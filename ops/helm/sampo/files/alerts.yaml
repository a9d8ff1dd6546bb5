# Alert rules for Prometheus. They select the jobs whose names contain etcd or sampo; the Helm chart selects its own pods
# instead. etcd's own rules work beside them, and add alerts about latency.
groups:
  - name: sampo
    rules:
      - alert: SampoMemberDown
        expr: up{job=~".*(etcd|sampo).*"} == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          description: "Member {{ $labels.instance }} does not respond. Start it, or replace it: sampo doctor says how."
      - alert: SampoNoLeader
        expr: etcd_server_has_leader{job=~".*(etcd|sampo).*"} == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          description: "Member {{ $labels.instance }} has no leader, and serves no writes. Most members are down or cut off."
      - alert: SampoQuotaLow
        expr: >-
          etcd_mvcc_db_total_size_in_use_in_bytes{job=~".*(etcd|sampo).*"} / etcd_server_quota_backend_bytes > 0.9
        for: 10m
        labels: {severity: critical}
        annotations:
          description: "Member {{ $labels.instance }} will soon reject writes. Compact, or increase --quota-backend-bytes."
      - alert: SampoKeyMemoryLow
        expr: sampo_index_memory_bytes{job=~".*(etcd|sampo).*"} / sampo_index_memory_limit_bytes > 0.9
        for: 10m
        labels: {severity: critical}
        annotations:
          description: "The index of member {{ $labels.instance }} is almost full. Compact, or give the member more memory."
      - alert: SampoBackupIsOld
        expr: sampo_backup_age_seconds{job=~".*(etcd|sampo).*"} > 2 * sampo_backup_interval_seconds
        for: 10m
        labels: {severity: warning}
        annotations:
          description: "Member {{ $labels.instance }} has not saved a backup for twice the interval. Its log has the reason."
      - alert: SampoCertificateExpires
        expr: >-
          sampo_client_certificate_expiry_seconds{job=~".*(etcd|sampo).*"} < 7 * 86400
          or sampo_peer_certificate_expiry_seconds{job=~".*(etcd|sampo).*"} < 7 * 86400
        for: 10m
        labels: {severity: warning}
        annotations:
          description: "A certificate of member {{ $labels.instance }} expires within a week. Replace its files."
