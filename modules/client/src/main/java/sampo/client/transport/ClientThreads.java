package sampo.client.transport;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import sampo.util.time.Time;

/// The threads of the clients of a [ClientHost]. The clients work on no other, so an application
/// that blocks its dispatchers, or the common pool of the JVM, does not stop them.
///
/// - [#own] runs the steps of requests, watches and sessions. It never runs code of the
///   application.
/// - [CallbackThreads] run the code of the application: what follows the stages that it gets, and
///   its observers.
public final class ClientThreads {

  /// The longest wait for callbacks that are still running at the end.
  private static final Duration THREADS_TIMEOUT = Duration.ofSeconds(2);

  private final String name;
  private final Executor own;
  private final Time time;
  private final CallbackThreads callbacks;
  private final Set<Runnable> pauses = ConcurrentHashMap.newKeySet();
  private volatile boolean isEnded;

  /// @param name begins the names of all threads of the host
  /// @param application the context class loader of the callbacks
  ClientThreads(String name, Time time, Executor own, @Nullable ClassLoader application) {
    this.name = name;
    this.time = time;
    this.own = own;
    this.callbacks =
        new CallbackThreads(factory(name + "-sampo-callbacks", application), time, own);
  }

  /// A pool starts a thread from whichever caller needs one first, but that thread serves all
  /// callers. So it inherits nothing: no thread-local value, class loader or priority.
  static ThreadFactory factory(String name, @Nullable ClassLoader loader) {
    var count = new AtomicInteger();
    return task -> {
      var thread = new Thread(null, task, name + "-" + count.incrementAndGet(), 0, false);
      thread.setDaemon(true);
      thread.setContextClassLoader(loader);
      normalizePriority(thread);
      return thread;
    };
  }

  @SuppressWarnings("ThreadPriorityCheck") // it undoes an inherited priority
  private static void normalizePriority(Thread thread) {
    thread.setPriority(Thread.NORM_PRIORITY);
  }

  /// Ends the pauses, whose timers never fire now, and then the threads for callbacks.
  void end() {
    isEnded = true;
    pauses.forEach(Runnable::run);
    callbacks.close();
  }

  /// Waits a short time for the end of the host's threads, except for the current one.
  void join() throws InterruptedException {
    long deadline = time.nanoTime() + THREADS_TIMEOUT.toNanos();
    for (var thread : otherThreads()) {
      TimeUnit.NANOSECONDS.timedJoin(thread, deadline - time.nanoTime());
    }
  }

  private List<Thread> otherThreads() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> thread.getName().startsWith(name + "-"))
        .filter(thread -> !thread.equals(Thread.currentThread()))
        .toList();
  }

  /// The only clock and scheduler of the clients.
  public Time time() {
    return time;
  }

  /// Runs steps of the client, which do not block.
  public Executor own() {
    return own;
  }

  /// Runs code of the application, which may block.
  public Executor callbacks() {
    return callbacks;
  }

  /// Runs a step of the client once.
  ///
  /// @throws IllegalStateException if the host has ended
  public Time.Timer after(Duration delay, Runnable step) {
    return time.schedule(delay, own, step);
  }

  /// Completes after a time, or when the host ends. Completing it earlier frees the timer.
  public CompletableFuture<Void> pause(Duration delay) {
    var over = new CompletableFuture<Void>();
    Runnable end = () -> over.complete(null);
    pauses.add(end);
    over.whenComplete((passed, cancelled) -> pauses.remove(end));
    try {
      var timer = after(delay, end);
      over.whenComplete((passed, cancelled) -> timer.cancel());
    } catch (IllegalStateException hostEnded) {
      over.complete(null);
    }
    if (isEnded) {
      over.complete(null);
    }
    return over;
  }

  /// A stage for the application, from one of the client.
  public <T> CompletionStage<T> deliver(CompletionStage<T> inside) {
    var heard = new CompletableFuture<T>();
    inside.whenComplete(
        (value, failure) -> callbacks.execute(() -> complete(heard, value, failure)));
    return heard;
  }

  public static <T> void complete(
      CompletableFuture<T> stage, T value, @Nullable Throwable failure) {
    if (failure == null) {
      stage.complete(value);
    } else {
      stage.completeExceptionally(failure);
    }
  }
}
