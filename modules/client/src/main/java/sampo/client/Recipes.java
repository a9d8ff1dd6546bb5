package sampo.client;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import sampo.client.recipes.LockQueue;
import sampo.util.threads.Failures;

/// The locks, semaphores and elections of a [Session] or a [RenewingSession], for code that must
/// not block. Thread-safe. Other code takes [RenewingSession#reentrantLock] and
/// [RenewingSession#leaderLatch(String, String)].
///
/// - Each method returns a stage, and the lock is held only when that has completed.
/// - Calls are granted in the order of their arrival at the members.
/// - Recipes on one name exclude each other. Only readers share a name, and the owners of a
///   semaphore with the same number of places.
/// - A name is the prefix of keys, without the slash after it. Clients of etcd's Lock service and
///   of etcd's Go client with the same name share the lock. As there, a lock, a write lock and an
///   election wait for *every* older key below `NAME/`, so keep other keys and names out of it.
/// - `atMost` bounds the wait for other owners, and may have any length. With zero or less, a call
///   gets a lock that is free. While no member responds, a call retries until both `atMost` and the
///   timeout of a request are over, unless `sampo.client.strict-lock-timeout` is on.
/// - To give up earlier, cancel the stage's [CompletionStage#toCompletableFuture]. A call that
///   fails or is cancelled leaves the queue.
///
/// The stages fail with [ClientException.NotFree], [ClientException.SessionEnded],
/// [ClientException.Closed], and with an [sampo.etcd.EtcdException] if the user may not read and
/// write the keys. Those of a [Session] also fail with [ClientException.AlreadyInQueue].
///
/// **A timeout of `get` on the future does not end a call.** It would stay in the queue, and later
/// hold the lock for nobody.
///
/// Give etcd's Lock service a lease of its own. A write without a response can create the key of a
/// lock late, so the session deletes such keys. It cannot tell them from the keys of that service
/// with the same name and lease.
public abstract sealed class Recipes permits Session, RenewingSession {

  static final Duration NO_LIMIT = ChronoUnit.FOREVER.getDuration();

  private final SampoClient client;
  private final InnerClient inner;

  Recipes(SampoClient client, InnerClient inner) {
    this.client = client;
    this.inner = inner;
  }

  /// Starts the timers of a call, and returns its outcome.
  CompletableFuture<LockWaiter> start(LockCall call) {
    return call.start();
  }

  /// Gives a call a place in its queue, and in the end its outcome.
  abstract void enqueue(LockCall call);

  final SampoClient client() {
    return client;
  }

  final InnerClient inner() {
    return inner;
  }

  /// Waits for a lock that has one owner (`Lock` in etcd).
  public CompletionStage<HeldLock> lock(String name, Duration atMost) {
    return lock(LockQueue.exclusive(name), atMost);
  }

  /// As [#lock(String, Duration)], without a time limit.
  public CompletionStage<HeldLock> lock(String name) {
    return lock(name, NO_LIMIT);
  }

  /// Gets a lock if it is free, without waiting for other owners.
  ///
  /// @return empty if another caller has the lock or waits for it, also one of this session. If no
  ///   member says so within the timeout of a request, the stage fails as a request does.
  public CompletionStage<Optional<HeldLock>> tryLock(String name) {
    return call(
        LockQueue.exclusive(name),
        ByteString.EMPTY,
        Duration.ZERO,
        place -> Optional.of(new HeldLock(client, place)),
        Recipes::emptyIfTaken);
  }

  private static CompletableFuture<Optional<HeldLock>> emptyIfTaken(Throwable failure) {
    if (failure instanceof ClientException.NotFree && failure.getCause() != null) {
      return CompletableFuture.failedFuture(failure.getCause());
    }
    return failure instanceof ClientException.NotFree
            || failure instanceof ClientException.AlreadyInQueue
        ? CompletableFuture.completedFuture(Optional.empty())
        : CompletableFuture.failedFuture(failure);
  }

  /// Waits for a lock that many readers can have at the same time, while no writer has it. A reader
  /// also waits for a writer that waits already.
  public CompletionStage<HeldLock> readLock(String name, Duration atMost) {
    return lock(LockQueue.reader(name), atMost);
  }

  /// As [#readLock(String, Duration)], without a time limit.
  public CompletionStage<HeldLock> readLock(String name) {
    return readLock(name, NO_LIMIT);
  }

  /// Waits for a lock that excludes all readers and writers. An owner cannot turn its read lock
  /// into a write lock: it releases the first, and reads again what it has read.
  public CompletionStage<HeldLock> writeLock(String name, Duration atMost) {
    return lock(LockQueue.writer(name), atMost);
  }

  /// As [#writeLock(String, Duration)], without a time limit.
  public CompletionStage<HeldLock> writeLock(String name) {
    return writeLock(name, NO_LIMIT);
  }

  /// Waits for one of several places.
  ///
  /// The owners have different fencing tokens at the same time, so a resource cannot reject the
  /// lower ones. A transaction with [Transaction#ifHeld(HeldLock)] has an effect only while the
  /// place is held.
  ///
  /// @param places the number of places. Callers with different numbers exclude each other.
  /// @throws IllegalArgumentException if there are no places
  public CompletionStage<HeldLock> semaphore(String name, int places, Duration atMost) {
    boolean countsPlainKeys = inner.calls().recipes().semaphoresCountPlainKeys();
    return lock(LockQueue.semaphore(name, places, countsPlainKeys), atMost);
  }

  /// As [#semaphore(String, int, Duration)], without a time limit.
  public CompletionStage<HeldLock> semaphore(String name, int places) {
    return semaphore(name, places, NO_LIMIT);
  }

  /// Waits until the caller is the leader of an election (`Campaign` in etcd).
  ///
  /// @param value tells others about the leader, such as its address
  public CompletionStage<Leadership> campaign(String name, ByteString value, Duration atMost) {
    return call(
        LockQueue.exclusive(name),
        value,
        atMost,
        place -> new Leadership(client, place),
        CompletableFuture::failedFuture);
  }

  /// As [#campaign(String, ByteString, Duration)], without a time limit.
  public CompletionStage<Leadership> campaign(String name, ByteString value) {
    return campaign(name, value, NO_LIMIT);
  }

  private CompletionStage<HeldLock> lock(LockQueue queue, Duration atMost) {
    return call(
        queue,
        ByteString.EMPTY,
        atMost,
        place -> new HeldLock(client, place),
        CompletableFuture::failedFuture);
  }

  private <T> CompletionStage<T> call(
      LockQueue queue,
      ByteString value,
      Duration atMost,
      Function<LockWaiter, T> granted,
      Function<Throwable, CompletableFuture<T>> failed) {
    var caller = new CallerStage<>(inner, granted, failed);
    var call = new LockCall(inner, queue, value, atMost, caller::isAbandoned);
    var stage = caller.deliver(call, start(call));
    enqueue(call);
    return stage;
  }

  /// The stage that an application gets for a [LockCall]. Thread-safe.
  ///
  /// - A call that fails withdraws its key before the caller learns of the failure, unless that
  ///   takes longer than one attempt of a request, or `sampo.client.strict-lock-timeout` is on.
  /// - A caller that completes or cancels the stage has abandoned the call, and its key is
  ///   withdrawn.
  ///
  /// @param <T> the result for the caller
  private static final class CallerStage<T> {

    private final InnerClient client;
    private final Function<LockWaiter, T> granted;
    private final Function<Throwable, CompletableFuture<T>> failed;
    private final CompletableFuture<T> stage = new CompletableFuture<>();
    private volatile @Nullable T result;

    /// @param granted makes the result of a call that has its turn
    /// @param failed makes the result or the failure of any other call
    CallerStage(
        InnerClient client,
        Function<LockWaiter, T> granted,
        Function<Throwable, CompletableFuture<T>> failed) {
      this.client = client;
      this.granted = granted;
      this.failed = failed;
    }

    /// The stage, which the outcome of a call completes on the threads for callbacks.
    CompletableFuture<T> deliver(LockCall call, CompletableFuture<LockWaiter> outcome) {
      outcome.whenComplete((place, failure) -> {
        if (failure == null) {
          client.threads().callbacks().execute(() -> grant(place));
        } else {
          withdraw(call)
              .thenRunAsync(() -> report(Failures.cause(failure)), client.threads().callbacks());
        }
      });
      stage.whenComplete((any, failure) -> {
        if (isAbandoned()) {
          call.cancel();
        }
      });
      return stage;
    }

    /// Whether the stage has ended with anything but the lock.
    boolean isAbandoned() {
      return stage.isDone()
          && (stage.isCompletedExceptionally() || result == null || stage.join() != result);
    }

    private void grant(LockWaiter place) {
      T own = granted.apply(place);
      result = own;
      stage.complete(own);
    }

    private CompletableFuture<Void> withdraw(LockCall call) {
      call.cancel();
      return !call.hasEntered() || call.isStrict()
          ? CompletableFuture.completedFuture(null)
          : client.within(client.settings().attemptTimeout(), call.gone());
    }

    private void report(Throwable failure) {
      failed
          .apply(failure)
          .whenComplete((instead, reported) -> {
            if (reported == null) {
              stage.complete(instead);
            } else {
              stage.completeExceptionally(reported);
            }
          });
    }
  }
}
