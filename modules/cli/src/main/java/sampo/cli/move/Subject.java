package sampo.cli.move;

/// The subject of a finding. The names are the values of `--accept`.
///
/// Each one passes if:
///
/// - `files`: the settings, certificates and secrets load, and the user of the service can read
///   them.
/// - `disk`: the data directory is absent or empty, and its disk and the quota have room for etcd's
///   store.
/// - `ports`: Sampo does not run yet, and only etcd listens at the new member's addresses.
/// - `health`: etcd has a quorum and no alarm.
/// - `members`: `initial-cluster` has etcd's peer addresses, and the peer port accepts the other
///   members but nobody whom etcd rejects.
/// - `addresses`: the member listens wherever etcd does for clients and metrics, with the same
///   scheme.
/// - `certificate`: the new certificate has all names of etcd's, and the same CA.
/// - `clients`: the member accepts the CAs and TLS versions that etcd accepts, and requires a
///   certificate exactly if etcd does.
/// - `authentication`: the member keeps etcd's ways to log in, and does not newly enable
///   authentication, as the files of `sampo init` would.
/// - `gateway`: the JSON gateway serves the same clients.
/// - `password`: `auth-root-password-file` has the password of etcd's root.
/// - `limits`: the quota and the limits of requests are no lower than etcd's, and automatic
///   compaction stays on.
enum Subject {
  files,
  disk,
  ports,
  health,
  members,
  addresses,
  certificate,
  clients,
  authentication,
  gateway,
  password,
  limits;

  /// Whether a problem of this subject can be meant. With the others, the member would not serve.
  boolean canBeDeliberate() {
    return this != files && this != disk && this != ports;
  }
}
