package sampo.etcd;

/// The release of etcd whose behaviour this server has. Clients parse these versions to decide
/// which features they use.
public final class EtcdVersion {

  /// The version of the server, in the responses of Status and `/version`.
  public static final String SERVER = "3.7.1";

  /// The version of the cluster, which is the lowest that all members support.
  public static final String CLUSTER = "3.7.0";

  /// The version of the storage schema.
  public static final String STORAGE = "3.7.0";

  private EtcdVersion() {}
}
