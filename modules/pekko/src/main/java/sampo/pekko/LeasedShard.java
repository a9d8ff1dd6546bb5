package sampo.pekko;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLEncoder;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.Version;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorRefWithCell;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.coordination.lease.LeaseSettings;
import org.jspecify.annotations.Nullable;

/// A shard of Cluster Sharding. Before Pekko 1.5 a shard that stops keeps its lease, so after a
/// rebalance it would never start on the next node. There, its end releases the lease.
final class LeasedShard implements LeaseUser {

  private static final String SHARDING = "pekko.cluster.sharding.";
  private static final boolean KEEPS_ITS_LEASE = Version.current().matches("1\\.[0-4]\\..*");

  private record Watched(ActorRef shard, CompletionStage<?> end) {}

  private final ExtendedActorSystem application;

  /// `TYPE-ID`, of which both parts may have hyphens.
  private final String name;

  /// Guarded by this.
  private @Nullable Watched latest;

  private LeasedShard(ExtendedActorSystem application, String name) {
    this.application = application;
    this.name = name;
  }

  /// @return empty unless the name is `SYSTEM-shard-TYPE-ID`
  static Optional<LeaseUser> of(LeaseSettings lease, ExtendedActorSystem application) {
    var start = application.name() + "-shard-";
    return lease.leaseName().startsWith(start)
            && application.settings().config().hasPath(SHARDING + "guardian-name")
        ? Optional.of(new LeasedShard(application, lease.leaseName().substring(start.length())))
        : Optional.empty();
  }

  @Override
  public Duration retriesWithin(Duration operationTimeout) {
    return application
        .settings()
        .config()
        .getDuration(SHARDING + "lease-retry-interval")
        .plus(operationTimeout);
  }

  @Override
  public Optional<CompletionStage<?>> endWithoutRelease(ActorSystem<?> watcher) {
    return KEEPS_ITS_LEASE ? end(watcher) : Optional.empty();
  }

  /// @return empty unless the shard runs on this node
  Optional<CompletionStage<?>> end(ActorSystem<?> watcher) {
    return actor().map(shard -> endOf(shard, watcher));
  }

  /// A shard that is refused asks again and again, and is watched once.
  private synchronized CompletionStage<?> endOf(ActorRef shard, ActorSystem<?> watcher) {
    if (latest == null || !latest.shard.equals(shard)) {
      latest = new Watched(shard, LeaseUser.end(shard, watcher));
    }
    return latest.end;
  }

  private Optional<ActorRef> actor() {
    var guardian = application.settings().config().getString(SHARDING + "guardian-name");
    var regions = application.systemGuardian().path().child(guardian);
    return IntStream.range(1, name.length() - 1)
        .filter(hyphen -> name.charAt(hyphen) == '-')
        .mapToObj(hyphen -> encoded(name.substring(0, hyphen), name.substring(hyphen + 1)))
        .map(names -> application.provider().resolveActorRef(regions.descendant(names)))
        .filter(ActorRefWithCell.class::isInstance)
        .findFirst();
  }

  private static List<String> encoded(String type, String id) {
    return Stream.of(type, id).map(part -> URLEncoder.encode(part, UTF_8)).toList();
  }
}
