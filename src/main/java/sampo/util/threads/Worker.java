package sampo.util.threads;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One thread for tasks of a member that run in the background, again and again or once.
///
/// A task that fails runs again at its next time. The JDK's executors would drop it without a word,
/// and everything that waits for it would wait for ever. The first failure of a series is logged
/// with its stack trace. Thread-safe.
public final class Worker implements Executor, AutoCloseable {

  /// A task. It is interrupted when the worker is closed.
  @FunctionalInterface
  public interface Task {
    void run() throws InterruptedException;
  }

  private static final Logger LOGGER = LoggerFactory.getLogger(Worker.class);

  private final ScheduledThreadPoolExecutor thread;

  private Worker(ScheduledThreadPoolExecutor thread) {
    this.thread = thread;
  }

  /// Starts a worker.
  ///
  /// @param name the name of the thread
  public static Worker start(String name) {
    var thread = new ScheduledThreadPoolExecutor(1, Threads.named(name));
    thread.setRemoveOnCancelPolicy(true);
    return new Worker(thread);
  }

  /// Runs a task again and again. After [#close] it does nothing.
  ///
  /// @param what names the task in the log
  /// @param first the time until the first run
  /// @param pause the time between the end of a run and the next one
  /// @return cancels the task
  public Future<?> every(String what, Duration first, Duration pause, Task task) {
    try {
      return thread.scheduleWithFixedDelay(
          new Guarded(what, task), first.toNanos(), pause.toNanos(), TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException closed) {
      return CompletableFuture.completedFuture(null);
    }
  }

  /// Runs a task again and again, for the first time after one pause.
  public Future<?> every(String what, Duration pause, Task task) {
    return every(what, pause, pause, task);
  }

  /// Runs a task again and again, with pauses that may change. After [#close] it does nothing.
  ///
  /// @param pause the time until the next run, asked after each run
  public void every(String what, Supplier<Duration> pause, Task task) {
    repeat(new Guarded(what, task), pause);
  }

  private void repeat(Runnable task, Supplier<Duration> pause) {
    try {
      var unused =
          thread.schedule(
              () -> {
                task.run();
                repeat(task, pause);
              },
              pause.get().toNanos(),
              TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException closed) {
      LOGGER.debug("a task ends, because its thread has ended");
    }
  }

  /// A task that logs its failures as the tasks of [#every] do, for a caller that runs several
  /// tasks one after the other.
  public Runnable guarded(String what, Task task) {
    return new Guarded(what, task);
  }

  /// Runs a task once. After [#close] it is dropped.
  @Override
  public void execute(Runnable task) {
    try {
      thread.execute(new Guarded("a task", task::run));
    } catch (RejectedExecutionException closed) {
      LOGGER.debug("a task is dropped, because its thread has ended");
    }
  }

  /// Interrupts the running task and drops all others.
  @Override
  public void close() {
    thread.shutdownNow();
  }

  private final class Guarded implements Runnable {
    private final String what;
    private final Task task;
    private boolean failing;

    Guarded(String what, Task task) {
      this.what = what;
      this.task = task;
    }

    @Override
    @SuppressWarnings("CatchingUnchecked") // no failure may end the later runs
    public void run() {
      try {
        task.run();
        failing = false;
      } catch (InterruptedException closing) {
        Thread.currentThread().interrupt();
      } catch (RuntimeException | Error failure) {
        if (!failing && !thread.isShutdown()) {
          LOGGER.error("{} failed", what, failure);
        }
        failing = true;
      }
    }
  }
}
