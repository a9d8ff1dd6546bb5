package actors.peers;

import sampo.raft.MemberId;

/// This member was removed from the cluster, and ends. It has no stack trace, because an operator
/// has decided so.
public final class RemovedFromCluster extends RuntimeException {

  private static final long serialVersionUID = 1;

  public RemovedFromCluster(MemberId self) {
    super(explain(self), null, false, false);
  }

  /// One line for the operator.
  public static String explain(MemberId self) {
    // Programs that start an etcd look for the first words.
    return ("the member has been permanently removed from the cluster: %s. Its data stay, but no"
            + " member can use them: to let it join again, add it with \"sampo member add\","
            + " and start it with another --data-dir, or with --initial-cluster-state=auto")
        .formatted(self);
  }
}
