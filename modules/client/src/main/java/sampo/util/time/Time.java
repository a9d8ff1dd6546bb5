package sampo.util.time;

import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;

/// The clocks and the scheduler of a member or a client. A class that depends on time receives this
/// object, so that its test advances the time instead of racing it. A class that only reads one
/// clock may take `time::nanoTime`, or the wall clock as an [InstantSource].
///
/// `architecture.TimeRulesTest` rejects other sources of time. Implementations are thread-safe.
public interface Time extends InstantSource {

  /// The time of the operating system. Only code that creates a member or a client names it.
  Time SYSTEM = new SystemTime();

  /// A task that waits for its time.
  @FunctionalInterface
  interface Timer {
    /// Drops the task, unless it has been handed to its executor. Never interrupts it.
    void cancel();
  }

  /// The monotonic clock. As with [System#nanoTime], only differences have a meaning.
  long nanoTime();

  /// Blocks the calling thread. Returns at once if the duration is not positive.
  void sleep(Duration duration) throws InterruptedException;

  /// Runs a task once on an executor, after a delay by the monotonic clock. An executor that has
  /// been shut down drops the task.
  Timer schedule(Duration delay, Executor executor, Runnable task);

  /// As [CompletableFuture#orTimeout]. Dependent stages may run on the scheduler's thread, and so
  /// must not block.
  default <T> CompletableFuture<T> orTimeout(CompletableFuture<T> future, Duration timeout) {
    var timer =
        schedule(
            timeout, Runnable::run, () -> future.completeExceptionally(new TimeoutException()));
    future.whenComplete((result, failure) -> timer.cancel());
    return future;
  }
}
