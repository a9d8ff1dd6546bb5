package sampo.util.threads;

import com.google.common.base.Throwables;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Creates threads that do not keep the process alive, and that log the failure that ends them. An
/// executor replaces such a thread by another one.
public final class Threads {

  private static final Logger LOGGER = LoggerFactory.getLogger(Threads.class);

  private Threads() {}

  /// A factory for one thread with this name.
  public static ThreadFactory named(String name) {
    return task -> thread(name, task);
  }

  /// A factory for threads with this name and a number.
  public static ThreadFactory numbered(String name) {
    var started = new AtomicLong();
    return task -> thread(name + "-" + started.getAndIncrement(), task);
  }

  /// A fixed number of threads, with an unbounded queue.
  public static ExecutorService pool(String name, int threads) {
    return Executors.newFixedThreadPool(threads, numbered(name));
  }

  /// Runs a task to its end on a thread of its own, which no interrupt reaches. An interrupt would
  /// close the task's files, or end a library's wait with resources half open. The caller keeps its
  /// interrupt status, and gets the task's failure.
  public static <T> T uninterrupted(String name, Supplier<T> task) {
    var result = CompletableFuture.supplyAsync(task, run -> thread(name, run).start());
    Waits.uninterruptibly(result);
    try {
      return result.join();
    } catch (CompletionException failed) {
      Throwables.throwIfUnchecked(Objects.requireNonNullElse(failed.getCause(), failed));
      throw failed;
    }
  }

  private static Thread thread(String name, Runnable task) {
    var thread = new Thread(task, name);
    thread.setDaemon(true);
    thread.setUncaughtExceptionHandler((failed, failure) ->
        LOGGER.error("{} failed, another thread takes over", failed.getName(), failure));
    return thread;
  }
}
