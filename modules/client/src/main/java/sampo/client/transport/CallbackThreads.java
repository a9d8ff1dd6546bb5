package sampo.client.transport;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import sampo.util.time.Time;

/// Runs the callbacks of an application. They may block, also until another callback has run: when
/// callbacks wait and none has begun for a while, there are more threads. Callbacks that are only
/// slow get a thread for each CPU. Threads without work end.
final class CallbackThreads implements Executor, AutoCloseable {

  private static final int FEWEST = 2;
  private static final int CPUS = Runtime.getRuntime().availableProcessors();
  private static final int MOST = 1000;
  private static final Duration STALLED = Duration.ofMillis(50);
  private static final Duration IDLE = Duration.ofSeconds(10);

  private static final class Pool extends ThreadPoolExecutor {
    private final AtomicLong begun = new AtomicLong();

    Pool(ThreadFactory threads) {
      super(FEWEST, MOST, IDLE.toMillis(), TimeUnit.MILLISECONDS, new LinkedBlockingQueue<>());
      setThreadFactory(threads);
      // The application must also hear of the requests that end with its actor system.
      setRejectedExecutionHandler((task, closed) -> task.run());
      allowCoreThreadTimeOut(true);
    }

    @Override
    protected void beforeExecute(Thread thread, Runnable task) {
      begun.incrementAndGet();
    }
  }

  private final Pool pool;
  private final Time time;
  private final Executor checks;
  private final AtomicBoolean isWatched = new AtomicBoolean();

  /// @param checks runs the checks for stalled callbacks
  CallbackThreads(ThreadFactory threads, Time time, Executor checks) {
    this.pool = new Pool(threads);
    this.time = time;
    this.checks = checks;
  }

  @Override
  public void execute(Runnable callback) {
    pool.execute(callback);
    watch();
  }

  private void watch() {
    if (!pool.getQueue().isEmpty() && isWatched.compareAndSet(false, true)) {
      long before = pool.begun.get();
      try {
        time.schedule(STALLED, checks, () -> check(before));
      } catch (IllegalStateException systemEnded) {
        isWatched.set(false);
      }
    }
  }

  private void check(long before) {
    if (pool.getQueue().isEmpty()) {
      pool.setCorePoolSize(FEWEST);
    } else if (pool.begun.get() == before) {
      pool.setCorePoolSize(Math.min(2 * pool.getCorePoolSize(), MOST));
    } else if (pool.getCorePoolSize() < CPUS) {
      pool.setCorePoolSize(Math.min(2 * pool.getCorePoolSize(), CPUS));
    }
    isWatched.set(false);
    watch();
  }

  /// No timer looks for stalled callbacks any more, so those that wait get their threads now.
  @Override
  public void close() {
    pool.shutdown();
    pool.setCorePoolSize(MOST);
  }
}
