# The settings of all members, under the names of their flags. Change them in admin/cluster.yml, and run sampo init.

# The token names the cluster, also in its backups. Never change it once the cluster has started.
initial-cluster-token: '%1$s'
# A member without data asks the others before it joins, restores or bootstraps a cluster.
initial-cluster-state: auto
data-dir: /var/lib/sampo/data

# The peer secret encrypts these connections, although the URL has http.
listen-peer-urls: http://%2$s:2380
peer-secret-file: /etc/sampo/peer-secret

listen-client-urls: https://%2$s:2379
client-transport-security:
  cert-file: /etc/sampo/cert.pem
  key-file: /etc/sampo/key.pem
  trusted-ca-file: /etc/sampo/client-ca.pem
  client-cert-auth: true
auth-root-password-file: /etc/sampo/root-password
listen-metrics-urls: http://%2$s:2381

auto-compaction-retention: 24h
protect-quota: true

backup-dir: '%3$s'
backup-continuous: true
backup-recipient: %4$s
auto-restore: true
initial-snapshot-identity: /etc/sampo/backup-key
