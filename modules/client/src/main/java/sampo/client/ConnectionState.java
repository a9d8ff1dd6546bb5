package sampo.client;

/// Whether the cluster serves a client; see [SampoClient#watchConnection].
public sealed interface ConnectionState {

  /// A member has responded, and has a quorum.
  record Connected() implements ConnectionState {}

  /// No member has served the client for `sampo.client.attempt-timeout`. The client goes on trying.
  /// Its sessions and locks stay until their time to live is nearly over.
  ///
  /// @param cause a [ClientException], or the [sampo.etcd.EtcdException] with which a member has
  ///   rejected the client, for example for its password
  record Disconnected(RuntimeException cause) implements ConnectionState {}
}
