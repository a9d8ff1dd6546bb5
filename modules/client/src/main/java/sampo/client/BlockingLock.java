package sampo.client;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import org.jspecify.annotations.Nullable;
import sampo.coordination.Fence;
import sampo.coordination.FencedLock;
import sampo.coordination.LockLostException;

/// A [FencedLock] on the recipe of [Recipes#lock]. Each thread that waits is one call in the queue.
/// This object has no state: the session keeps the [Holds], so that all locks of a name share them.
record BlockingLock(RenewingSession session, String name) implements FencedLock {

  /// The locks that the threads of a session have acquired. Only its thread uses an entry.
  static final class Holds {
    private final Map<Owner, Hold> byOwner = new ConcurrentHashMap<>();
  }

  private record Owner(String name, Thread thread) {}

  /// @param count the acquisitions that are not undone yet
  private record Hold(LockWaiter place, long count) {}

  /// A way to wait for the outcome of a call.
  @FunctionalInterface
  private interface Wait<E extends Exception> {
    LockWaiter until(LockCall<LockWaiter> call, CompletableFuture<LockWaiter> outcome) throws E;
  }

  @Override
  public void lock() {
    acquire(Recipes.NO_LIMIT, (call, outcome) -> outcome.join());
  }

  @Override
  public void lockInterruptibly() throws InterruptedException {
    rejectInterrupted();
    acquire(Recipes.NO_LIMIT, this::interruptibly);
  }

  @Override
  public boolean tryLock() {
    return acquire(Duration.ZERO, (call, outcome) -> outcome.join());
  }

  @Override
  public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
    rejectInterrupted();
    return acquire(Duration.ofNanos(unit.toNanos(time)), this::interruptibly);
  }

  private static void rejectInterrupted() throws InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
  }

  /// A lock can be lost between its grant and the moment at which the thread runs. The thread has
  /// done nothing with it then, and waits again.
  private <E extends Exception> boolean acquire(Duration atMost, Wait<E> wait) throws E {
    var hold = find();
    if (hold != null) {
      rejectLost(hold.place);
      holds().put(owner(), new Hold(hold.place, hold.count + 1));
      return true;
    }
    long begun = session.inner().nanoTime();
    for (var left = atMost; ; left = atMost.minusNanos(session.inner().nanoTime() - begun)) {
      var place = request(left, wait);
      if (place == null) {
        return false;
      }
      if (place.isHeld()) {
        holds().put(owner(), new Hold(place, 1));
        return true;
      }
      var unused = place.release();
    }
  }

  /// @return null if the lock is taken
  private <E extends Exception> @Nullable LockWaiter request(Duration atMost, Wait<E> wait)
      throws E {
    var call = LockCall.exclusive(session.inner(), name, ByteString.EMPTY, atMost);
    var outcome = call.start();
    session.enqueue(call);
    try {
      return wait.until(call, outcome);
    } catch (CompletionException failed) {
      var cause = failed.getCause();
      if (cause instanceof ClientException.NotFree taken) {
        cause = taken.getCause();
        if (cause == null) {
          return null;
        }
      }
      throw cause instanceof RuntimeException known ? known : failed;
    }
  }

  /// An interrupted thread waits a moment for the deletion of its key, so that its next call, or
  /// that of a thread which has awaited its end, finds the queue as it was.
  private LockWaiter interruptibly(LockCall<LockWaiter> call, CompletableFuture<LockWaiter> outcome)
      throws InterruptedException {
    try {
      return outcome.get();
    } catch (ExecutionException failed) {
      throw new CompletionException(failed.getCause());
    } catch (InterruptedException interrupted) {
      if (!outcome.cancel(false)) {
        outcome.thenAccept(LockWaiter::release);
      }
      var client = session.inner();
      client.within(client.settings().knockTimeout(), call.gone()).join();
      throw interrupted;
    }
  }

  @Override
  public void unlock() {
    var hold = acquired();
    if (hold.count > 1) {
      holds().put(owner(), new Hold(hold.place, hold.count - 1));
      return;
    }
    holds().remove(owner());
    hold.place.close();
    rejectLost(hold.place);
  }

  @Override
  public boolean isHeldByCurrentThread() {
    var hold = find();
    return hold != null && hold.place.isHeld();
  }

  @Override
  public Fence fence() {
    var place = acquired().place;
    rejectLost(place);
    return place.fence();
  }

  @Override
  public CompletionStage<Void> lost() {
    return session.client().deliver(acquired().place.lost());
  }

  @Override
  public Condition newCondition() {
    throw new UnsupportedOperationException("a lock among processes has no conditions");
  }

  private void rejectLost(LockWaiter place) {
    var loss = place.loss();
    if (loss.isPresent()) {
      throw new LockLostException("the lock \"%s\" was lost: %s".formatted(name, loss.get()));
    }
  }

  private Hold acquired() {
    var hold = find();
    if (hold == null) {
      throw new IllegalMonitorStateException(
          "this thread has not acquired the lock \"%s\"".formatted(name));
    }
    return hold;
  }

  private @Nullable Hold find() {
    return holds().get(owner());
  }

  private Map<Owner, Hold> holds() {
    return session.holds().byOwner;
  }

  private Owner owner() {
    return new Owner(name, Thread.currentThread());
  }

  @Override
  public String toString() {
    return "FencedLock[" + name + "]";
  }
}
