package sampo.client;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinWorkerThread;
import java.util.function.Supplier;

/// The threads from which applications make blocking calls.
enum CallerKind {
  PLATFORM,
  VIRTUAL,
  COMMON_POOL,
  FORK_JOIN_POOL,
  SINGLE_THREAD,
  CALLBACK;

  /// Runs a task on a thread of this kind.
  void start(SampoClient client, Runnable task) {
    switch (this) {
      case PLATFORM -> Thread.ofPlatform().daemon().start(task);
      case VIRTUAL -> Thread.ofVirtual().start(task);
      case COMMON_POOL -> ForkJoinPool.commonPool().execute(task);
      case FORK_JOIN_POOL -> {
        var pool = new ForkJoinPool(1);
        pool.execute(() -> runAndThen(task, pool::shutdown));
      }
      case SINGLE_THREAD -> {
        var executor = Executors.newSingleThreadExecutor(Thread.ofPlatform().daemon().factory());
        executor.execute(() -> runAndThen(task, executor::shutdown));
      }
      case CALLBACK -> client.inner().threads().callbacks().execute(task);
    }
  }

  private static void runAndThen(Runnable task, Runnable end) {
    try {
      task.run();
    } finally {
      end.run();
    }
  }

  /// Makes a call while another task waits in the pool of the thread, if it has one.
  ///
  /// @throws AssertionError if the call has run that task
  static <T> T alone(Supplier<T> call) {
    if (!(Thread.currentThread() instanceof ForkJoinWorkerThread worker)) {
      return call.get();
    }
    var other = CompletableFuture.supplyAsync(Thread::currentThread, worker.getPool());
    T result = call.get();
    if (worker.equals(other.getNow(null))) {
      throw new AssertionError("a blocking call has run another task");
    }
    return result;
  }
}
