package sampo.pekko;

import java.time.Duration;
import java.util.Optional;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.coordination.lease.LeaseSettings;

/// The split-brain resolver with the strategy `lease-majority`. It asks once, and downs its own
/// side if it is refused. After a decision it keeps the lease for `release-after`, so the lease of
/// an earlier decision must not refuse the next one, unless its owner is on the other side.
record LeasedResolver(ExtendedActorSystem application) implements LeaseUser {

  private static final String RESOLVER = "pekko.cluster.split-brain-resolver.";

  /// Members grant no shorter lease.
  private static final Duration SHORTEST = Duration.ofSeconds(2);

  static Optional<LeaseUser> of(LeaseSettings lease, ExtendedActorSystem application) {
    if (!application.settings().HasCluster()) {
      return Optional.empty();
    }
    var config = application.settings().config();
    var name = config.getString(RESOLVER + "lease-majority.lease-name").strip();
    return lease.leaseName().equals(name.isEmpty() ? application.name() + "-pekko-sbr" : name)
        ? Optional.of(new LeasedResolver(application))
        : Optional.empty();
  }

  /// The lease of a crashed owner has expired when `stable-after` has passed, even if the election
  /// of a new leader has extended it.
  @Override
  public Duration timeToLive(Duration heartbeatTimeout) {
    var half = application.settings().config().getDuration(RESOLVER + "stable-after").dividedBy(2);
    var longest = half.compareTo(SHORTEST) < 0 ? SHORTEST : half;
    return heartbeatTimeout.compareTo(longest) < 0 ? heartbeatTimeout : longest;
  }

  @Override
  public Duration retriesWithin(Duration operationTimeout) {
    return Duration.ZERO;
  }

  /// An owner that this node reaches is on its side, so the lease stays on that side.
  @Override
  public boolean mayReplace(String owner) {
    var cluster = Cluster.get(application);
    var state = cluster.state();
    for (Member node : state.getMembers()) {
      if (node.address().hostPort().equals(owner)) {
        return node.dataCenter().equals(cluster.selfDataCenter())
            && !node.status().equals(MemberStatus.down())
            && !state.getUnreachable().contains(node);
      }
    }
    return false;
  }
}
