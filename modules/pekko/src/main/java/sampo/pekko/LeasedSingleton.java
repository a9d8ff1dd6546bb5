package sampo.pekko;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.ActorPath;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorRefWithCell;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.coordination.lease.LeaseSettings;
import sampo.pekko.node.NodeHealth;
import scala.jdk.javaapi.CollectionConverters;

/// A cluster singleton whose `ClusterSingletonManager` owns a [SampoLease]. The coordinators of
/// Cluster Sharding are singletons too.
///
/// A manager releases its lease as soon as its node is no longer the oldest, and stops its
/// singleton only later. The next node does not always wait for that stop, so the lease has to.
///
/// @param manager the path of that manager
/// @param leavesAfterLoss the setting `leave-after-lost-singleton`
record LeasedSingleton(ExtendedActorSystem application, ActorPath manager, boolean leavesAfterLoss)
    implements LeaseUser {

  private static final String RETRY = "pekko.cluster.singleton.lease-retry-interval";
  private static final String LEAVE = "leave-after-lost-singleton";

  /// @return empty unless the name is `SYSTEM-singleton-PATH`, as that of a manager's lease
  static Optional<LeaseUser> of(LeaseSettings lease, ExtendedActorSystem application) {
    var root = application.provider().rootPath();
    var start = application.name() + "-singleton-" + root;
    if (!lease.leaseName().startsWith(start) || !application.settings().config().hasPath(RETRY)) {
      return Optional.empty();
    }
    var names = List.of(lease.leaseName().substring(start.length()).split("/"));
    // An application's own section for this class need not begin as a copy of Sampo's.
    boolean leaves = !lease.leaseConfig().hasPath(LEAVE) || lease.leaseConfig().getBoolean(LEAVE);
    return Optional.of(new LeasedSingleton(application, root.descendant(names), leaves));
  }

  @Override
  public Duration retriesWithin(Duration operationTimeout) {
    return application.settings().config().getDuration(RETRY).plus(operationTimeout);
  }

  /// The next manager asks as soon as the singleton has stopped, while its key is being deleted. A
  /// refusal would leave the cluster without the singleton for Pekko's `lease-retry-interval`.
  @Override
  public boolean followsHandOver() {
    return true;
  }

  /// A manager whose node is downed while it asks for the lease stops without releasing that.
  @Override
  public boolean isRunning() {
    return managerRef().isPresent();
  }

  /// Completes when the singleton that runs now has stopped, and at once if none runs.
  @Override
  public CompletionStage<?> stopped(ActorSystem<?> watcher) {
    return singleton()
        .<CompletionStage<?>>map(running -> LeaseUser.end(running, watcher))
        .orElseGet(() -> CompletableFuture.completedStage(null));
  }

  /// The manager would start the singleton again. But proxies search for a singleton only when
  /// another node becomes the oldest, and a coordinator that stops ends its node's shard region.
  @Override
  public void hasLost() {
    if (leavesAfterLoss && isRunning()) {
      NodeHealth.get(application)
          .leave(
              "it has lost the lease of the singleton %s, which no proxy would find again here"
                      .formatted(manager.toStringWithoutAddress())
                  + " (the setting of the lease is %s)".formatted(LEAVE));
    }
  }

  /// The application chooses the name of the singleton, and only Pekko's internals list children.
  /// The manager's other child has a generated name.
  private Optional<ActorRef> singleton() {
    return managerRef().stream()
        .flatMap(parent -> CollectionConverters.asJavaCollection(parent.children()).stream())
        .filter(child -> !child.path().name().startsWith("$"))
        .findAny();
  }

  private Optional<ActorRefWithCell> managerRef() {
    return application.provider().resolveActorRef(manager) instanceof ActorRefWithCell found
        ? Optional.of(found)
        : Optional.empty();
  }
}
