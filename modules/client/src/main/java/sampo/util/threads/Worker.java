package sampo.util.threads;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.util.time.Time;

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
  private final Time time;

  private Worker(ScheduledThreadPoolExecutor thread, Time time) {
    this.thread = thread;
    this.time = time;
  }

  /// Starts a worker.
  ///
  /// @param name the name of the thread
  public static Worker start(String name, Time time) {
    var thread = new ScheduledThreadPoolExecutor(1, Threads.named(name));
    thread.setRemoveOnCancelPolicy(true);
    return new Worker(thread, time);
  }

  /// Runs a task periodically. After [#close] it does nothing.
  ///
  /// @param what names the task in the log
  /// @param first the time until the first run
  /// @param interval the time between the end of a run and the next one
  /// @return cancels all later runs
  public Time.Timer every(String what, Duration first, Duration interval, Task task) {
    var periodic = new Periodic(new Guarded(what, task), () -> interval);
    periodic.schedule(first);
    return periodic;
  }

  /// Runs a task periodically, for the first time after one interval.
  public Time.Timer every(String what, Duration interval, Task task) {
    return every(what, interval, interval, task);
  }

  /// Runs a task periodically, with intervals that may change. After [#close] it does nothing.
  ///
  /// @param interval the time until the next run, asked after each run
  public void every(String what, Supplier<Duration> interval, Task task) {
    new Periodic(new Guarded(what, task), interval).schedule(interval.get());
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

  private final class Periodic implements Runnable, Time.Timer {
    private final Runnable task;
    private final Supplier<Duration> interval;
    private Time.Timer next = () -> {};
    private boolean isCanceled;

    Periodic(Runnable task, Supplier<Duration> interval) {
      this.task = task;
      this.interval = interval;
    }

    synchronized void schedule(Duration delay) {
      if (!isCanceled) {
        next = time.schedule(delay, thread, this);
      }
    }

    @Override
    public void run() {
      task.run();
      schedule(interval.get());
    }

    @Override
    public synchronized void cancel() {
      isCanceled = true;
      next.cancel();
    }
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
