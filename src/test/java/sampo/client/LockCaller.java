package sampo.client;

import static java.util.concurrent.TimeUnit.DAYS;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

import com.google.common.util.concurrent.Uninterruptibles;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import sampo.coordination.FencedLock;

/// A thread that makes the calls of a [LockTwin] one after another.
final class LockCaller implements AutoCloseable {

  /// The calls that both kinds of lock have.
  enum Call {
    LOCK,
    LOCK_INTERRUPTIBLY,
    TRY,
    TRY_BRIEFLY,
    TRY_FOR_LONG,
    UNLOCK,
    IS_HELD;

    boolean mayWait() {
      return this == LOCK || this == LOCK_INTERRUPTIBLY || this == TRY_FOR_LONG;
    }

    /// @return the result or the exception, and whether the thread is interrupted
    String make(Lock lock) {
      String result;
      try {
        result = String.valueOf(run(lock));
      } catch (InterruptedException | RuntimeException failure) {
        result = failure.getClass().getSimpleName();
      }
      return Thread.interrupted() ? result + ", interrupted" : result;
    }

    private boolean run(Lock lock) throws InterruptedException {
      switch (this) {
        case LOCK -> lock.lock();
        case LOCK_INTERRUPTIBLY -> lock.lockInterruptibly();
        case UNLOCK -> lock.unlock();
        default -> {}
      }
      return switch (this) {
        case LOCK, LOCK_INTERRUPTIBLY, UNLOCK -> true;
        case TRY -> lock.tryLock();
        case TRY_BRIEFLY -> lock.tryLock(1, MILLISECONDS);
        case TRY_FOR_LONG -> lock.tryLock(1, DAYS);
        case IS_HELD ->
            lock instanceof FencedLock fenced
                ? fenced.isHeldByCurrentThread()
                : ((ReentrantLock) lock).isHeldByCurrentThread();
      };
    }
  }

  private static final Runnable END = () -> {};

  private final BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();
  private final CompletableFuture<Thread> thread = new CompletableFuture<>();

  LockCaller(CallerKind kind, SampoClient client) {
    kind.start(client, this::serve);
  }

  private void serve() {
    thread.complete(Thread.currentThread());
    for (var task = Uninterruptibles.takeUninterruptibly(tasks);
        task != END;
        task = Uninterruptibles.takeUninterruptibly(tasks)) {
      task.run();
    }
  }

  Thread thread() {
    return RecipeRules.get(thread);
  }

  <T> CompletableFuture<T> submit(Supplier<T> task) {
    return CompletableFuture.supplyAsync(() -> CallerKind.alone(task), tasks::add);
  }

  @Override
  public void close() {
    tasks.add(END);
  }
}
