package sampo.client;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import org.jspecify.annotations.Nullable;
import sampo.client.recipes.ThreadHolds;
import sampo.client.recipes.ThreadHolds.Hold;
import sampo.client.recipes.TimeLimit;
import sampo.coordination.Fence;
import sampo.coordination.FencedLock;
import sampo.coordination.LockLostException;
import sampo.util.threads.Waits;

/// A [FencedLock] on the recipe of [Recipes#lock]. Each thread that waits is one call in the queue.
/// This object has no state: the session keeps the [ThreadHolds], so that all locks of a name share
/// them.
///
/// A thread blocks only in [Waits], and needs no thread for callbacks to wake it.
///
/// A timed wait needs a key for its place in the order, and so writes two revisions even if it
/// fails. A thread that polls a lock, as Spring Integration's leader election does, would write
/// them for days. So a thread whose waits for one owner have failed twice stays outside the queue
/// until that owner has gone, unless it asks for more time than before. Callers who come meanwhile
/// pass it, as they could between two of its calls.
record BlockingLock(RenewingSession session, String name) implements FencedLock {

  /// A way to block.
  @FunctionalInterface
  private interface Wait<E extends Exception> {
    void until(CompletionStage<?> stage) throws E;
  }

  @Override
  public void lock() {
    acquire(withoutDeadline(Recipes.NO_LIMIT), Waits::uninterruptibly);
  }

  @Override
  public void lockInterruptibly() throws InterruptedException {
    rejectInterrupted();
    acquire(withoutDeadline(Recipes.NO_LIMIT), Waits::interruptibly);
  }

  @Override
  public boolean tryLock() {
    return acquire(withoutDeadline(Duration.ZERO), Waits::uninterruptibly);
  }

  @Override
  public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
    rejectInterrupted();
    var atMost = Duration.ofNanos(unit.toNanos(time));
    try (var limit = new TimeLimit(session.inner().threads(), atMost, this::floor)) {
      return acquire(limit, Waits::interruptibly);
    }
  }

  /// Only the rules of [LockCall] limit such a call.
  private TimeLimit withoutDeadline(Duration atMost) {
    return new TimeLimit(session.inner().threads(), atMost, null);
  }

  private TimeLimit.Floor floor() {
    var settings = session.inner().settings();
    boolean isStarting = !session.hasOpened();
    var least = isStarting ? settings.timeout() : settings.knockTimeout();
    return new TimeLimit.Floor(least, isStarting, session.inner().route(), settings.retryPause());
  }

  private static void rejectInterrupted() throws InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
  }

  /// A lock can be lost between its grant and the moment at which the thread runs. The thread has
  /// done nothing with it then, and waits again.
  private <E extends Exception> boolean acquire(TimeLimit limit, Wait<E> wait) throws E {
    var hold = holds().get(name);
    if (hold != null && !hold.isLossKnown()) {
      rejectLost(hold);
      holds().replace(name, hold.plus(1));
      return true;
    } else if (hold != null) {
      // The key of a lost session would make the thread wait for itself.
      var unused = hold.place().release();
    }
    while (true) {
      var place = request(limit, wait);
      if (place == null) {
        return false;
      }
      if (place.isHeld() && holds().add(name, place)) {
        return true;
      }
      var unused = place.release();
    }
  }

  /// @return null if the lock is taken
  private <E extends Exception> @Nullable LockWaiter request(TimeLimit limit, Wait<E> wait)
      throws E {
    var call = LockCall.exclusive(session.inner(), name, ByteString.EMPTY, limit.left());
    var outcome = session.start(call);
    holds()
        .refusal(name)
        .filter(ThreadHolds.Refusal::isRepeated)
        .filter(last -> !call.isTimeOver() && limit.atMost().compareTo(last.waited()) <= 0)
        .ifPresentOrElse(
            last -> call.awaitOwner(last.owner()).thenRun(() -> session.enqueue(call)),
            () -> session.enqueue(call));
    call.expireAt(limit.over());
    boolean isInterrupted = true;
    try {
      wait.until(outcome);
      isInterrupted = false;
    } finally {
      if (isInterrupted) {
        withdraw(call, session.inner().settings().knockTimeout(), limit);
      }
    }
    try {
      return outcome.join();
    } catch (CompletionException failed) {
      return refused(call, limit, failed);
    }
  }

  /// Waits a moment for the deletion of the key, so that the next call of this thread, or that of a
  /// thread which has awaited its end, finds the queue as it was.
  private void withdraw(LockCall call, Duration moment, TimeLimit limit) {
    call.cancel();
    if (!call.isStrict() && !call.gone().isDone()) {
      var withdrawn = CompletableFuture.anyOf(call.gone(), limit.over());
      Waits.uninterruptibly(session.inner().within(moment, withdrawn));
    }
  }

  private @Nullable LockWaiter refused(LockCall call, TimeLimit limit, CompletionException failed) {
    if (call.hasEntered()) {
      withdraw(call, session.inner().settings().attemptTimeout(), limit);
    }
    var cause = failed.getCause();
    if (cause instanceof ClientException.NotFree taken) {
      cause = taken.getCause();
      if (cause == null || (limit.hasDeadline() && call.isOnlyDelayed())) {
        call.owner()
            .filter(owner -> limit.atMost().compareTo(Duration.ZERO) > 0)
            .ifPresent(owner -> holds().refused(name, owner, limit.atMost()));
        return null;
      }
    }
    throw cause instanceof RuntimeException known ? known : failed;
  }

  @Override
  public void unlock() {
    var hold = acquired();
    if (hold.count() > 1) {
      holds().replace(name, hold.plus(-1));
      return;
    }
    hold.place().close();
    holds().replace(name, hold.outer());
    holds().check();
    var loss = hold.place().loss();
    if (loss.isPresent()) {
      throw lost(loss.get());
    }
  }

  @Override
  public boolean isHeldByCurrentThread() {
    var hold = holds().get(name);
    if (hold == null || hold.place().isHeld()) {
      return hold != null;
    }
    holds().replace(name, hold.withKnownLoss());
    return false;
  }

  @Override
  public Fence fence() {
    var hold = acquired();
    rejectLost(hold);
    return hold.place().fence();
  }

  @Override
  public CompletionStage<Void> lost() {
    return session.client().signal(acquired().place().lost());
  }

  @Override
  public Condition newCondition() {
    throw new UnsupportedOperationException("a lock among processes has no conditions");
  }

  private void rejectLost(Hold<LockWaiter> hold) {
    var loss = hold.place().loss();
    if (loss.isPresent()) {
      holds().replace(name, hold.withKnownLoss());
      throw lost(loss.get());
    }
  }

  private LockLostException lost(String reason) {
    return new LockLostException("the lock \"%s\" was lost: %s".formatted(name, reason));
  }

  private Hold<LockWaiter> acquired() {
    var hold = holds().get(name);
    if (hold == null) {
      throw new IllegalMonitorStateException(
          "this thread has not acquired the lock \"%s\"".formatted(name));
    }
    return hold;
  }

  private ThreadHolds<LockWaiter> holds() {
    return session.holds();
  }

  @Override
  public String toString() {
    return "FencedLock[" + name + "]";
  }
}
