package sampo.pekko;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.UniqueAddress;
import org.apache.pekko.coordination.lease.LeaseSettings;
import sampo.client.SampoClient;
import sampo.pekko.OwnedKeys.Holding;

/// The split-brain resolver with the strategy `lease-majority`. It asks once, and downs its own
/// side if it is refused. After a decision it keeps the lease for `release-after`, so the lease of
/// an earlier decision must not refuse the next one, unless its owner is on the other side.
///
/// A lease that is short and passes on cannot alone refuse the side that has lost. [DownedNodes]
/// does that.
final class LeasedResolver implements LeaseUser {

  private static final String RESOLVER = "pekko.cluster.split-brain-resolver.";

  /// Members grant no shorter lease.
  private static final Duration SHORTEST = Duration.ofSeconds(2);

  private final ExtendedActorSystem application;

  /// The nodes that were unreachable at the resolver's last decision. It may ask for the lease
  /// seconds later, and then downs these, even if they can be reached again.
  private volatile Set<String> toDown = Set.of();

  private LeasedResolver(ExtendedActorSystem application) {
    this.application = application;
  }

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

  /// The resolver may release the lease of its last decision just after it has asked for the next.
  @Override
  public boolean givesUpByRelease() {
    return false;
  }

  /// The resolver checks the lease at each decision, and only then. If it has the lease already, it
  /// downs the nodes without another call.
  @Override
  public void hasChecked(SampoClient client, ByteString key, boolean isHeld) {
    var cluster = Cluster.get(application);
    toDown =
        cluster.state().getUnreachable().stream()
            .filter(node -> node.dataCenter().equals(cluster.selfDataCenter()))
            .map(node -> name(node.uniqueAddress()))
            .collect(Collectors.toSet());
    if (isHeld) {
      var unused = downed(client, key).add(toDown, CompletableFuture.completedStage(true));
    }
  }

  /// A node that is listed leaves the lease alone, which the winning side may need again.
  @Override
  public CompletionStage<Optional<Holding>> acquire(
      SampoClient client,
      ByteString key,
      Supplier<CompletionStage<Optional<Holding>>> attempt,
      CompletionStage<Boolean> result) {
    var downed = downed(client, key);
    var nodes = toDown;
    return downed
        .isNotListed()
        .thenCompose(
            may -> may ? attempt.get() : CompletableFuture.completedStage(Optional.empty()))
        .thenCompose(taken ->
            taken.isEmpty()
                ? CompletableFuture.completedStage(taken)
                : keepIf(downed.add(nodes, result), taken.get()));
  }

  private static CompletionStage<Optional<Holding>> keepIf(
      CompletionStage<Boolean> hasWon, Holding lease) {
    return hasWon
        .whenComplete((won, failure) -> {
          if (failure != null || !won) {
            var unused = lease.release();
          }
        })
        .thenApply(won -> won ? Optional.of(lease) : Optional.empty());
  }

  /// A decision is kept as long as Pekko would keep the lease, beyond one more decision.
  private DownedNodes downed(SampoClient client, ByteString key) {
    var resolver = application.settings().config();
    return new DownedNodes(
        client,
        key.concat(ByteString.copyFromUtf8("/downed/")),
        name(Cluster.get(application).selfUniqueAddress()),
        resolver
            .getDuration(RESOLVER + "stable-after")
            .plus(resolver.getDuration(RESOLVER + "lease-majority.release-after")));
  }

  private static String name(UniqueAddress node) {
    return node.address().hostPort() + "#" + node.longUid();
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
