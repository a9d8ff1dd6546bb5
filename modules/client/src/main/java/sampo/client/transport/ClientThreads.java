package sampo.client.transport;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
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
/// - [#recipes] run the code that tells an application of a loss, and the listeners of latches and
///   caches. Each such task gets a thread at once, so it waits neither for callbacks nor for
///   others.
public final class ClientThreads {

  /// The longest wait for callbacks that are still running at the end.
  private static final Duration THREADS_TIMEOUT = Duration.ofSeconds(2);

  /// The longest delay of one timer. Pekko's scheduler rejects those above 2^31 ticks.
  public static final Duration LONGEST_TIMER = Duration.ofDays(1);

  private static final int MOST_RECIPE_THREADS = 1000;
  private static final Duration IDLE = Duration.ofSeconds(10);

  private final String name;
  private final Executor own;
  private final Time time;
  private final CallbackThreads callbacks;
  private final ThreadPoolExecutor recipes;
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
    this.recipes =
        new ThreadPoolExecutor(
            0,
            MOST_RECIPE_THREADS,
            IDLE.toNanos(),
            TimeUnit.NANOSECONDS,
            new SynchronousQueue<>(),
            factory(name + "-sampo-recipes", application),
            (task, fullOrEnded) -> callbacks.execute(task));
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
    recipes.shutdown();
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

  /// Runs code of the application that must not wait, and may block.
  public Executor recipes() {
    return recipes;
  }

  /// Runs a step of the client once.
  ///
  /// @throws IllegalStateException if the host has ended
  public Time.Timer after(Duration delay, Runnable step) {
    return time.schedule(delay, own, step);
  }

  /// Completes after a time of any length; never if the actor system ends before. Cancelling it
  /// frees the timer.
  public CompletableFuture<Void> countDown(Duration time) {
    var over = new CompletableFuture<Void>();
    countDown(time, over);
    return over;
  }

  private void countDown(Duration time, CompletableFuture<Void> over) {
    if (time.compareTo(Duration.ZERO) <= 0) {
      over.complete(null);
      return;
    }
    var step = Collections.min(List.of(time, LONGEST_TIMER));
    try {
      var timer = after(step, () -> countDown(time.minus(step), over));
      over.whenComplete((passed, cancelled) -> timer.cancel());
    } catch (IllegalStateException systemEnded) {
      // The end of the actor system closes the client, which ends all that waits.
    }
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
    return deliver(inside, callbacks);
  }

  /// As [#deliver], for the news of a loss.
  public <T> CompletionStage<T> signal(CompletionStage<T> inside) {
    return deliver(inside, recipes);
  }

  private static <T> CompletionStage<T> deliver(CompletionStage<T> inside, Executor threads) {
    var heard = new CompletableFuture<T>();
    inside.whenComplete((value, failure) -> threads.execute(() -> complete(heard, value, failure)));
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
