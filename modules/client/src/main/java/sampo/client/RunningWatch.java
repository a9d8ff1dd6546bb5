package sampo.client;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.client.requests.Updates;
import sampo.util.threads.Failures;

/// A watch that passes its updates to a callback, until it is closed. Thread-safe.
///
/// The callback gets one update at a time, in order, and may block: the watch waits for it, and
/// loses nothing. A callback that throws ends the watch.
public final class RunningWatch implements AutoCloseable {

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.client");

  private final InnerClient client;
  private final Runnable stop;
  private final Executor threads;
  private final CompletableFuture<Void> started = new CompletableFuture<>();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  private RunningWatch(InnerClient client, Runnable stop, Executor threads) {
    this.threads = threads;
    this.client = client;
    this.stop = stop;
  }

  /// A watch whose updates somebody else passes to [#deliver]. It ends with the client.
  ///
  /// @param stop ends the updates; it may run twice
  static RunningWatch until(InnerClient client, Runnable stop) {
    return until(client, stop, client.threads().callbacks());
  }

  private static RunningWatch until(InnerClient client, Runnable stop, Executor threads) {
    var watch = new RunningWatch(client, stop, threads);
    var forget = client.calls().atClose(() -> watch.fail(new ClientException.Closed()));
    watch.ended.whenComplete((closed, failure) -> forget.run());
    return watch;
  }

  /// @param mapping turns an update into any number of elements. It runs on the threads for
  ///   callbacks, because it may call codecs
  static <T, R> RunningWatch start(
      InnerClient client,
      Updates<T> updates,
      Function<T, List<R>> mapping,
      Consumer<? super R> callback) {
    return start(client, updates, mapping, callback, client.threads().callbacks());
  }

  /// @param threads run the mapping and the callback
  static <T, R> RunningWatch start(
      InnerClient client,
      Updates<T> updates,
      Function<T, List<R>> mapping,
      Consumer<? super R> callback,
      Executor threads) {
    var watch = until(client, updates::close, threads);
    watch.pull(
        updates, update -> mapping.apply(update).forEach(next -> watch.call(next, callback)));
    return watch;
  }

  private <T> void pull(Updates<T> updates, Consumer<T> consumer) {
    if (!ended.isDone()) {
      updates
          .next()
          .whenCompleteAsync(
              (update, failure) -> {
                if (failure == null) {
                  noteStart(update);
                  guarded(() -> consumer.accept(update));
                  pull(updates, consumer);
                } else {
                  fail(failure);
                }
              },
              threads);
    }
  }

  /// Passes an update to the callback.
  ///
  /// @return completes when that has returned; never fails
  <T> CompletionStage<Void> deliver(T update, Consumer<? super T> callback) {
    return CompletableFuture.runAsync(() -> guarded(() -> call(update, callback)), threads);
  }

  private <T> void call(T update, Consumer<? super T> callback) {
    if (!ended.isDone() && !client.calls().isClosed()) {
      noteStart(update);
      callback.accept(update);
    }
  }

  private void noteStart(Object update) {
    if (!(update instanceof WatchUpdate.Interrupted
        || update instanceof KeySpace.Change.Interrupted)) {
      started.complete(null);
    }
  }

  /// Any exception of the application ends the watch.
  private void guarded(Runnable step) {
    try {
      step.run();
    } catch (Throwable failure) {
      fail(failure);
    }
  }

  /// A failure is logged, because an application may never look at [#ended].
  void fail(Throwable failure) {
    var cause = client.calls().isClosed() ? new ClientException.Closed() : Failures.cause(failure);
    if (ended.completeExceptionally(cause) && !(cause instanceof ClientException.Closed)) {
      LOGGER.warn("a watch has ended with a failure", cause);
    }
    started.completeExceptionally(cause);
    stop.run();
  }

  /// Completes when a member serves the watch, which then misses no later change. Fails if the
  /// watch ends before that.
  public CompletionStage<Void> started() {
    return client.threads().deliver(started);
  }

  /// Completes when the watch is closed. Fails with what the callback has thrown, with the failure
  /// of the watch, such as a missing permission, or with [ClientException.Closed] when the client
  /// is closed.
  public CompletionStage<Void> ended() {
    return client.threads().deliver(ended);
  }

  /// Ends the watch, without waiting for an update that is being delivered. Further calls have no
  /// effect.
  @Override
  public void close() {
    ended.complete(null);
    started.cancel(false);
    stop.run();
  }
}
