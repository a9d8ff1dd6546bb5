package sampo.util.time;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;

/// [Time#SYSTEM]. It has no thread: an executor with timers, such as an event loop, keeps its own
/// tasks, which saves a wake-up. All others wait at the JDK's scheduler for timeouts.
final class SystemTime implements Time {

  @Override
  public long nanoTime() {
    return System.nanoTime();
  }

  @Override
  public long millis() {
    return System.currentTimeMillis();
  }

  @Override
  public Instant instant() {
    return Instant.now();
  }

  @Override
  public void sleep(Duration duration) throws InterruptedException {
    NANOSECONDS.sleep(NANOSECONDS.convert(duration));
  }

  @Override
  public Timer schedule(Duration delay, Executor executor, Runnable task) {
    try {
      var waiting = submit(NANOSECONDS.convert(delay), executor, task);
      return () -> waiting.cancel(false);
    } catch (RejectedExecutionException shutDown) {
      return () -> {};
    }
  }

  private static Future<?> submit(long nanos, Executor executor, Runnable task) {
    if (executor instanceof ScheduledExecutorService withTimers) {
      return withTimers.schedule(task, nanos, NANOSECONDS);
    }
    var due = new CompletableFuture<Boolean>();
    due.thenRun(() -> executor.execute(task));
    return due.completeOnTimeout(true, nanos, NANOSECONDS);
  }
}
