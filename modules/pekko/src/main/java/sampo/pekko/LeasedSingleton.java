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

/// The `ClusterSingletonManager` that owns a [SampoLease].
///
/// A manager releases its lease as soon as its node is no longer the oldest, and stops its
/// singleton only later. The next node does not always wait for that stop, so the lease has to.
record SingletonManager(ExtendedActorSystem application, ActorPath path) {

  /// @return empty unless the name is `SYSTEM-singleton-PATH`, as that of a manager's lease
  static Optional<SingletonManager> owning(String lease, ExtendedActorSystem application) {
    var root = application.provider().rootPath();
    var start = application.name() + "-singleton-" + root;
    if (!lease.startsWith(start)) {
      return Optional.empty();
    }
    var names = List.of(lease.substring(start.length()).split("/"));
    return Optional.of(new SingletonManager(application, root.descendant(names)));
  }

  /// Completes when the singleton that runs now has stopped, and at once if none runs.
  ///
  /// @param watcher ends only after the application's actors
  CompletionStage<?> singletonStopped(ActorSystem<?> watcher) {
    return singleton()
        .<CompletionStage<?>>map(
            running ->
                Source.never()
                    .watch(running)
                    .runWith(Sink.ignore(), watcher)
                    .exceptionally(stopped -> null))
        .orElseGet(() -> CompletableFuture.completedStage(null));
  }

  /// A manager whose node is downed while it asks for the lease stops without releasing that.
  boolean isRunning() {
    return actor().isPresent();
  }

  /// The application chooses the name of the singleton, and only Pekko's internals list children.
  /// The manager's other child has a generated name.
  private Optional<ActorRef> singleton() {
    return actor().stream()
        .flatMap(manager -> CollectionConverters.asJavaCollection(manager.children()).stream())
        .filter(child -> !child.path().name().startsWith("$"))
        .findAny();
  }

  private Optional<ActorRefWithCell> actor() {
    return application.provider().resolveActorRef(path) instanceof ActorRefWithCell manager
        ? Optional.of(manager)
        : Optional.empty();
  }
}
