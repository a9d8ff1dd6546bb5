package actors.runtime;

import com.typesafe.config.Config;
import java.io.Closeable;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.actor.AbstractScheduler;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.Scheduler;
import org.apache.pekko.actor.SchedulerException;
import org.apache.pekko.event.LoggingAdapter;
import org.jspecify.annotations.Nullable;
import scala.concurrent.ExecutionContext;
import scala.concurrent.duration.FiniteDuration;

/// The scheduler of a member's actor system. Its thread sleeps until a task is due.
///
/// Pekko's own scheduler wakes up at each tick instead. The timers of Raft need ticks of 5 ms, so
/// an idle member would wake up 200 times a second for some ten tasks.
///
/// The setting `pekko.scheduler.implementation` names this class. Thread-safe.
public final class ExactScheduler extends AbstractScheduler implements Closeable {

  private final ScheduledThreadPoolExecutor thread;

  /// The waiting tasks that must run when the actor system terminates. Pekko ends the threads of
  /// its dispatchers by such tasks.
  private final Set<Once> atClose = ConcurrentHashMap.newKeySet();

  /// The constructor that Pekko expects.
  public ExactScheduler(Config config, LoggingAdapter log, ThreadFactory threads) {
    thread = new ScheduledThreadPoolExecutor(1, threads);
    thread.setRemoveOnCancelPolicy(true);
  }

  /// Runs a task once.
  ///
  /// @throws IllegalStateException if the actor system has terminated
  @Override
  public Cancellable scheduleOnce(FiniteDuration delay, Runnable task, ExecutionContext executor) {
    return start(delay.toNanos(), task, executor);
  }

  private Once start(long delayNanos, Runnable task, ExecutionContext executor) {
    var once = new Once(task, executor);
    if (task instanceof Scheduler.TaskRunOnClose) {
      atClose.add(once);
    }
    try {
      once.timer = timersFor(task).schedule(once, delayNanos, TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException closed) {
      atClose.remove(once);
      // Pekko's own timers end without a word if this is the cause.
      throw new IllegalStateException(new SchedulerException("the actor system has terminated"));
    }
    return once;
  }

  /// An event loop waits for the timers that its own actors start, so that neither their start nor
  /// their end wakes a second thread. The end of a dispatcher cannot wait on its own loop.
  private ScheduledExecutorService timersFor(Runnable task) {
    var caller = EventLoopDispatcher.current();
    return caller == null || task instanceof Scheduler.TaskRunOnClose || thread.isShutdown()
        ? thread
        : caller.loop();
  }

  /// Runs a task at a fixed rate, until it fails. A run never begins before the last one has ended.
  @Override
  @SuppressWarnings("deprecation") // only callers should use another method
  public Cancellable schedule(
      FiniteDuration first, FiniteDuration interval, Runnable task, ExecutionContext executor) {
    if (interval.toNanos() <= 0) {
      throw new IllegalArgumentException("the interval must be positive: " + interval);
    }
    var repeated = new Repeated(task, executor, interval.toNanos());
    repeated.startAt(System.nanoTime() + first.toNanos());
    return repeated;
  }

  @Override
  public double maxFrequency() {
    return TimeUnit.SECONDS.toMillis(1);
  }

  @Override
  public void close() {
    thread.shutdownNow();
    atClose.forEach(Once::run);
  }

  /// Whether a task waits, or why it does not any more.
  private enum State {
    WAITING,
    STARTED,
    CANCELLED
  }

  /// A task and its timer. Either the timer or a cancellation ends it, whichever comes first.
  private final class Once implements Runnable, Cancellable {
    private final AtomicReference<State> state = new AtomicReference<>(State.WAITING);
    private final Runnable task;
    private final ExecutionContext executor;
    private volatile @Nullable Future<?> timer;

    Once(Runnable task, ExecutionContext executor) {
      this.task = task;
      this.executor = executor;
    }

    @Override
    @SuppressWarnings("CatchingUnchecked") // a closed executor must not end the thread
    public void run() {
      if (state.compareAndSet(State.WAITING, State.STARTED)) {
        atClose.remove(this);
        try {
          executor.execute(task);
        } catch (RuntimeException failure) {
          executor.reportFailure(failure);
        }
      }
    }

    @Override
    public boolean cancel() {
      if (!state.compareAndSet(State.WAITING, State.CANCELLED)) {
        return false;
      }
      atClose.remove(this);
      Future<?> started = timer;
      if (started != null) {
        started.cancel(false);
      }
      return true;
    }

    @Override
    public boolean isCancelled() {
      return state.get() == State.CANCELLED;
    }
  }

  /// A task that waits for its next run after each one.
  private final class Repeated implements Runnable, Cancellable {
    private final Runnable task;
    private final ExecutionContext executor;
    private final long intervalNanos;
    private final AtomicBoolean cancelled = new AtomicBoolean();
    private volatile @Nullable Once next;

    /// The time of the next run, as of [System#nanoTime].
    private long due;

    Repeated(Runnable task, ExecutionContext executor, long intervalNanos) {
      this.task = task;
      this.executor = executor;
      this.intervalNanos = intervalNanos;
    }

    /// @param time the time of the next run, as of [System#nanoTime]
    void startAt(long time) {
      due = time;
      next = start(Math.max(0, time - System.nanoTime()), this, executor);
    }

    @Override
    public void run() {
      if (cancelled.get()) {
        return;
      }
      try {
        task.run();
      } catch (SchedulerException receiverHasStopped) {
        return;
      }
      try {
        startAt(due + intervalNanos);
      } catch (IllegalStateException terminated) {
        // Nothing runs any more.
      }
    }

    @Override
    public boolean cancel() {
      if (cancelled.getAndSet(true)) {
        return false;
      }
      Once waiting = next;
      if (waiting != null) {
        waiting.cancel();
      }
      return true;
    }

    @Override
    public boolean isCancelled() {
      return cancelled.get();
    }
  }
}
