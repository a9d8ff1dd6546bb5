package sampo.pekko;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.ActorPath;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorRefWithCell;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import scala.jdk.javaapi.CollectionConverters;

/// A cluster singleton whose `ClusterSingletonManager` owns a [SampoLease].
///
/// A manager releases its lease as soon as its node is no longer the oldest, and stops its
/// singleton only later. The next node does not always wait for that stop, so the lease has to.
///
/// @param manager the path of that manager
record LeasedSingleton(ExtendedActorSystem application, ActorPath manager) {

  /// @return empty unless the name is `SYSTEM-singleton-PATH`, as that of a manager's lease
  static Optional<LeasedSingleton> of(String lease, ExtendedActorSystem application) {
    var root = application.provider().rootPath();
    var start = application.name() + "-singleton-" + root;
    if (!lease.startsWith(start)) {
      return Optional.empty();
    }
    var names = List.of(lease.substring(start.length()).split("/"));
    return Optional.of(new LeasedSingleton(application, root.descendant(names)));
  }

  /// Completes when the singleton that runs now has stopped, and at once if none runs.
  ///
  /// @param watcher ends only after the application's actors
  CompletionStage<?> stopped(ActorSystem<?> watcher) {
    return singleton()
        .<CompletionStage<?>>map(
            running ->
                Source.never()
                    .watch(running)
                    .runWith(Sink.ignore(), watcher)
                    .exceptionally(terminated -> null))
        .orElseGet(() -> CompletableFuture.completedStage(null));
  }

  /// A manager whose node is downed while it asks for the lease stops without releasing that.
  boolean isManaged() {
    return managerRef().isPresent();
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
