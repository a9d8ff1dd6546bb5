package actors.runtime;

import com.typesafe.config.Config;
import io.netty.channel.EventLoop;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.util.concurrent.RejectedExecutionHandlers;
import java.util.List;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.dispatch.DispatcherPrerequisites;
import org.apache.pekko.dispatch.ExecutorServiceConfigurator;
import org.apache.pekko.dispatch.ExecutorServiceFactory;
import org.jspecify.annotations.Nullable;

/// The executor of a Pekko dispatcher whose one thread also waits for sockets and for the timers of
/// its actors. Their messages then reach an actor without waking a second thread.
public final class EventLoopDispatcher extends AbstractExecutorService {

  /// The value for the setting `executor` of a dispatcher.
  public static final class Configurator extends ExecutorServiceConfigurator {

    /// Called by Pekko through reflection.
    public Configurator(Config config, DispatcherPrerequisites prerequisites) {
      super(config, prerequisites);
    }

    @Override
    public ExecutorServiceFactory createExecutorServiceFactory(String id, ThreadFactory threads) {
      return () ->
          new EventLoopDispatcher(task -> {
            Thread thread = threads.newThread(task);
            thread.setName(id);
            return thread;
          });
    }
  }

  /// The time after which busy actors let the sockets have a turn. With Netty's second, a member
  /// could miss the heartbeats of its leader.
  private static final long TASKS_MILLIS = 1;

  private static final ThreadLocal<EventLoopDispatcher> CURRENT = new ThreadLocal<>();

  private final Loop loop;
  private final Sockets sockets;

  /// A thread that survives all errors, because its actors need it to stop.
  private static final class Loop extends SingleThreadIoEventLoop {

    Loop(ThreadFactory threads, Sockets sockets) {
      super(
          null,
          threads,
          sockets.handler(),
          Integer.MAX_VALUE,
          RejectedExecutionHandlers.reject(),
          TASKS_MILLIS);
    }

    @Override
    protected int runIo() {
      try {
        return super.runIo();
      } catch (Throwable fatal) {
        report(fatal);
        return 0;
      }
    }
  }

  /// An executor that belongs to no dispatcher.
  public EventLoopDispatcher(ThreadFactory threads) {
    this(threads, Sockets.available());
  }

  EventLoopDispatcher(ThreadFactory threads, Sockets sockets) {
    this.sockets = sockets;
    loop = new Loop(threads, sockets);
    loop.execute(() -> CURRENT.set(this));
  }

  /// The executor whose thread calls; null for any other thread.
  public static @Nullable EventLoopDispatcher current() {
    return CURRENT.get();
  }

  /// The loop, for sockets and timers.
  public EventLoop loop() {
    return loop;
  }

  /// The kind of sockets that [#loop] takes.
  public Sockets sockets() {
    return sockets;
  }

  /// Pekko ends its actor system when a fatal error reaches the handler of the thread. Netty would
  /// only log it.
  private static void report(Throwable fatal) {
    Thread thread = Thread.currentThread();
    thread.getUncaughtExceptionHandler().uncaughtException(thread, fatal);
  }

  @Override
  public void execute(Runnable task) {
    loop.execute(reporting(task));
  }

  /// Like [#execute], and in one order with its tasks, but does not wake the thread. The task runs
  /// when a socket, a timer or another task has done that.
  public void executeWhenAwake(Runnable task) {
    loop.lazyExecute(reporting(task));
  }

  private static Runnable reporting(Runnable task) {
    return () -> {
      try {
        task.run();
      } catch (Throwable fatal) {
        report(fatal);
      }
    };
  }

  /// Also closes all sockets.
  @Override
  public void shutdown() {
    var _ = loop.shutdownGracefully(0, 1, TimeUnit.SECONDS);
  }

  @Override
  public List<Runnable> shutdownNow() {
    shutdown();
    return List.of();
  }

  @Override
  public boolean isShutdown() {
    return loop.isShuttingDown();
  }

  @Override
  public boolean isTerminated() {
    return loop.isTerminated();
  }

  @Override
  public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
    return loop.awaitTermination(timeout, unit);
  }
}
