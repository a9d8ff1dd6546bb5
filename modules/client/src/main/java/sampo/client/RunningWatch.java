package sampo.client;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.KillSwitches;
import org.apache.pekko.stream.SharedKillSwitch;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.client.transport.ClientThreads;
import sampo.util.threads.Failures;

/// A watch that passes its updates to a callback, until it is closed. Thread-safe.
///
/// The callback gets one update at a time, in order, and may block: the watch waits for it, and
/// loses nothing. A callback that throws ends the watch.
public final class RunningWatch implements AutoCloseable {

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.client");

  private final ClientThreads threads;
  private final SharedKillSwitch stop = KillSwitches.shared("sampo-watch");
  private final CompletableFuture<Void> started = new CompletableFuture<>();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  private RunningWatch(ClientThreads threads) {
    this.threads = threads;
  }

  /// @param isClosed whether the client is closed
  static <T> RunningWatch start(
      ActorSystem<?> system,
      Source<T, ?> updates,
      Consumer<? super T> callback,
      BooleanSupplier isClosed) {
    var watch = new RunningWatch(ClientThreads.of(system));
    if (isClosed.getAsBoolean()) {
      watch.fail(new ClientException.Closed(), isClosed);
      return watch;
    }
    try {
      updates
          .via(watch.stop.flow())
          .mapAsync(1, update -> watch.deliver(update, callback, isClosed))
          .to(
              Sink.onComplete(
                  end -> {
                    if (end.isSuccess()) {
                      watch.close();
                    } else {
                      watch.fail(end.failed().get(), isClosed);
                    }
                  }))
          .run(system);
    } catch (IllegalStateException systemEnded) {
      watch.fail(systemEnded, () -> true);
    }
    return watch;
  }

  @SuppressWarnings("CatchingUnchecked") // whatever the application throws ends the watch
  private <T> CompletionStage<Done> deliver(
      T update, Consumer<? super T> callback, BooleanSupplier isClosed) {
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            if (!ended.isDone() && !isClosed.getAsBoolean()) {
              if (!(update instanceof WatchUpdate.Interrupted
                  || update instanceof KeySpace.Change.Interrupted)) {
                started.complete(null);
              }
              callback.accept(update);
            }
          } catch (RuntimeException | Error failure) {
            fail(failure, isClosed);
          }
          return Done.getInstance();
        },
        threads.callbacks());
  }

  /// A failure is logged, because an application may never look at [#ended].
  private void fail(Throwable failure, BooleanSupplier isClosed) {
    var cause = isClosed.getAsBoolean() ? new ClientException.Closed() : Failures.cause(failure);
    if (ended.completeExceptionally(cause) && !(cause instanceof ClientException.Closed)) {
      LOGGER.warn("a watch has ended with a failure", cause);
    }
    started.completeExceptionally(cause);
    stop.shutdown();
  }

  /// Completes when a member serves the watch, which then misses no later change. Fails if the
  /// watch ends before that.
  public CompletionStage<Void> started() {
    return threads.deliver(started);
  }

  /// Completes when the watch is closed. Fails with what the callback has thrown, with the failure
  /// of the watch, such as a missing permission, or with [ClientException.Closed] when the client
  /// is closed.
  public CompletionStage<Void> ended() {
    return threads.deliver(ended);
  }

  /// Ends the watch, without waiting for an update that is being delivered. Further calls have no
  /// effect.
  @Override
  public void close() {
    ended.complete(null);
    started.cancel(false);
    stop.shutdown();
  }
}
