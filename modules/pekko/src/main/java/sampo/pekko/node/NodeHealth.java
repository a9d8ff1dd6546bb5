package sampo.pekko.node;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The part of a node's health that no request to the cluster shows. Thread-safe.
public final class NodeHealth implements Extension {

  private static final class Id extends AbstractExtensionId<NodeHealth> {
    @Override
    public NodeHealth createExtension(ExtendedActorSystem application) {
      return new NodeHealth(application);
    }
  }

  /// The reason of the coordinated shutdown.
  private record CannotRecover() implements CoordinatedShutdown.Reason {}

  private static final Id ID = new Id();
  private static final Logger LOGGER = LoggerFactory.getLogger(NodeHealth.class);

  private final ActorSystem application;
  private volatile Supplier<CompletionStage<Boolean>> memberServes =
      () -> CompletableFuture.completedStage(true);
  private volatile boolean isLeaving;

  private NodeHealth(ActorSystem application) {
    this.application = application;
  }

  public static NodeHealth get(ActorSystem application) {
    return ID.get(application);
  }

  /// From now on, the node is healthy only while its own member serves.
  public void requires(Supplier<CompletionStage<Boolean>> memberServes) {
    this.memberServes = memberServes;
  }

  public CompletionStage<Boolean> isHealthy() {
    return isLeaving ? CompletableFuture.completedStage(false) : memberServes.get();
  }

  /// Leaves the Pekko cluster gracefully, and terminates. A node that ends anyway says nothing.
  public void leave(String cause) {
    isLeaving = true;
    var shutdown = CoordinatedShutdown.get(application);
    if (shutdown.getShutdownReason().isEmpty()) {
      LOGGER.error("this node leaves its cluster, and must be started again: {}", cause);
      var unused = shutdown.runAll(new CannotRecover());
    }
  }
}
