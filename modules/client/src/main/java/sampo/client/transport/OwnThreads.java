package sampo.client.transport;

import com.typesafe.config.Config;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import sampo.util.time.Time;

/// The host of a client that uses only gRPC, and so needs no Pekko. Its threads end with the
/// client, and do not keep the JVM alive. It starts an actor system only to run a source of Pekko
/// Streams.
public final class OwnThreads implements ClientHost {

  private static final String POOL_SIZE =
      "sampo.client.dispatcher.thread-pool-executor.fixed-pool-size";

  private final Config settings;
  private final Config config;
  private final ThreadPoolExecutor steps;
  private final ScheduledThreadPoolExecutor timers;
  private final ClientThreads threads;

  /// These two change only under the lock of this object.
  private @Nullable OwnSystem streams;

  private boolean isClosed;

  /// @param settings those below `sampo.client`, and no others of the application
  public OwnThreads(Config settings) {
    this.settings = settings;
    this.config = SystemConfig.own(settings);
    var name = SystemConfig.nextName();
    int size = config.getInt(POOL_SIZE);
    this.steps =
        new ThreadPoolExecutor(
            size,
            size,
            0,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            ClientThreads.factory(name + "-steps", SystemConfig.loader()),
            (step, closed) -> step.run());
    this.timers =
        new ScheduledThreadPoolExecutor(
            1, ClientThreads.factory(name + "-timers", SystemConfig.loader()));
    timers.setRemoveOnCancelPolicy(true);
    this.threads =
        new ClientThreads(
            name, new Timers(), steps, Thread.currentThread().getContextClassLoader());
  }

  /// The time of the operating system, with timers that end with the client.
  private final class Timers implements Time {
    private final Time clock = SYSTEM;

    @Override
    public long nanoTime() {
      return clock.nanoTime();
    }

    @Override
    public Instant instant() {
      return clock.instant();
    }

    @Override
    public void sleep(Duration duration) throws InterruptedException {
      clock.sleep(duration);
    }

    @Override
    public Timer schedule(Duration delay, Executor executor, Runnable task) {
      if (timers.isShutdown()) {
        throw new IllegalStateException("the client is closed");
      }
      return clock.schedule(delay, timers, () -> executor.execute(task));
    }
  }

  @Override
  public ClientThreads threads() {
    return threads;
  }

  @Override
  public Config config() {
    return config;
  }

  @Override
  public synchronized ActorSystem<?> system() {
    if (isClosed) {
      throw new IllegalStateException("the client is closed");
    }
    if (streams == null) {
      streams = new OwnSystem(settings);
    }
    return streams.system();
  }

  /// Further calls return immediately, as those of [OwnSystem#close] do.
  @Override
  public void close() {
    OwnSystem started;
    synchronized (this) {
      if (isClosed) {
        return;
      }
      isClosed = true;
      started = streams;
    }
    if (started != null) {
      started.close();
    }
    timers.shutdownNow();
    steps.shutdown();
    threads.end();
    try {
      threads.join();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
