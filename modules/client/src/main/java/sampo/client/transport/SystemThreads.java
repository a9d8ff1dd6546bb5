package sampo.client.transport;

import com.typesafe.config.Config;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.dispatch.MessageDispatcher;
import sampo.remoting.SchedulerTime;
import scala.concurrent.Future;
import scala.runtime.BoxedUnit;

/// The host of all clients of an actor system. Their steps run on the dispatcher
/// `sampo.client.dispatcher`.
///
/// Stages that Scala's `FutureConverters` or the javadsl of Pekko makes continue on the common
/// pool. The client therefore uses none.
public final class SystemThreads implements ClientHost, Extension {

  static final String DISPATCHER = "sampo.client.dispatcher";

  private static final class Id extends AbstractExtensionId<SystemThreads> {
    @Override
    public SystemThreads createExtension(ExtendedActorSystem system) {
      return new SystemThreads(system);
    }
  }

  private static final Id ID = new Id();

  private final ExtendedActorSystem system;
  private final MessageDispatcher own;
  private final ClientThreads threads;

  private SystemThreads(ExtendedActorSystem system) {
    this.system = system;
    this.own = system.dispatchers().lookup(DISPATCHER);
    this.threads =
        new ClientThreads(
            system.name(), SchedulerTime.of(system), own, system.dynamicAccess().classLoader());
    atEnd(threads::end);
    // Here, because it is needed once for each actor system.
    SystemConfig.warnIfSectionIsIgnored(system.settings().config());
  }

  public static SystemThreads of(ActorSystem<?> system) {
    return ID.get(system);
  }

  /// Runs a task when the actor system has ended, or now if it has.
  public void atEnd(Runnable task) {
    try {
      system.registerOnTermination(task);
    } catch (RejectedExecutionException ended) {
      task.run();
    }
  }

  @Override
  public ClientThreads threads() {
    return threads;
  }

  @Override
  public Config config() {
    return system.settings().config();
  }

  @Override
  public ActorSystem<?> system() {
    return Adapter.toTyped(system);
  }

  /// The actor system is the application's, and keeps running.
  @Override
  public void close() {}

  /// A stage for the client, from a future of Pekko.
  <T> CompletableFuture<T> stageOf(Future<T> future) {
    var stage = new CompletableFuture<T>();
    future.onComplete(
        result -> {
          if (result.isSuccess()) {
            stage.complete(result.get());
          } else {
            stage.completeExceptionally(result.failed().get());
          }
          return BoxedUnit.UNIT;
        },
        own);
    return stage;
  }
}
