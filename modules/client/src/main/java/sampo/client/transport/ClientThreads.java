package sampo.client.transport;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.dispatch.MessageDispatcher;
import org.jspecify.annotations.Nullable;
import sampo.remoting.SchedulerTime;
import sampo.util.time.Time;
import scala.concurrent.Future;
import scala.runtime.BoxedUnit;

/// The threads of all clients of an actor system. The clients work on no other, so an application
/// that blocks its dispatchers, or the common pool of the JVM, does not stop them.
///
/// - The dispatcher `sampo.client.dispatcher` runs the steps of requests, watches and sessions. It
///   never runs code of the application.
/// - [CallbackThreads] run the code of the application: what follows the stages that it gets, and
///   its observers.
///
/// Stages that Scala's `FutureConverters` or the javadsl of Pekko makes continue on the common
/// pool. The client therefore uses none.
public final class ClientThreads implements Extension {

  static final String DISPATCHER = "sampo.client.dispatcher";

  private static final class Id extends AbstractExtensionId<ClientThreads> {
    @Override
    public ClientThreads createExtension(ExtendedActorSystem system) {
      return new ClientThreads(system);
    }
  }

  private static final Id ID = new Id();

  private final ExtendedActorSystem system;
  private final MessageDispatcher own;
  private final Time time;
  private final CallbackThreads callbacks;

  private ClientThreads(ExtendedActorSystem system) {
    this.system = system;
    this.time = SchedulerTime.of(system);
    this.own = system.dispatchers().lookup(DISPATCHER);
    this.callbacks = new CallbackThreads(system.name(), time, own);
    atEnd(callbacks::close);
    // Here, because it is needed once for each actor system.
    SystemConfig.warnIfSectionIsIgnored(system.settings().config());
  }

  /// Runs a task when the actor system has ended, or now if it has.
  public void atEnd(Runnable task) {
    try {
      system.registerOnTermination(task);
    } catch (RejectedExecutionException ended) {
      task.run();
    }
  }

  public static ClientThreads of(ActorSystem<?> system) {
    return ID.get(system);
  }

  /// The only clock and scheduler of the clients.
  public Time time() {
    return time;
  }

  /// Runs steps of the client, which do not block.
  public Executor own() {
    return own;
  }

  /// Runs code of the application, which may block.
  public Executor callbacks() {
    return callbacks;
  }

  /// Runs a step of the client once.
  ///
  /// @throws IllegalStateException if the actor system has ended
  public Time.Timer after(Duration delay, Runnable step) {
    return time.schedule(delay, own, step);
  }

  /// Completes after a time.
  public CompletionStage<Void> pause(Duration delay) {
    var over = new CompletableFuture<Void>();
    after(delay, () -> over.complete(null));
    return over;
  }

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

  /// A stage for the application, from one of the client.
  public <T> CompletionStage<T> deliver(CompletionStage<T> inside) {
    var heard = new CompletableFuture<T>();
    inside.whenComplete(
        (value, failure) -> callbacks.execute(() -> complete(heard, value, failure)));
    return heard;
  }

  public static <T> void complete(
      CompletableFuture<T> stage, T value, @Nullable Throwable failure) {
    if (failure == null) {
      stage.complete(value);
    } else {
      stage.completeExceptionally(failure);
    }
  }
}
