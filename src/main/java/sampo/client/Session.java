package sampo.client;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import sampo.etcd.etcdserverpb.LeaseRevokeResponse;

/// A lease that the client keeps alive, as `concurrency.Session` of etcd's Go client. Locks and
/// leaderships belong to a session, and end with it. Thread-safe.
///
/// A session ends when it is closed, when its lease is gone, or when no renewal has succeeded for
/// nine tenths of its time to live, by the local monotonic clock ([System#nanoTime]). So its owner
/// knows of the end before the lease can have expired at the members, and has the last tenth to
/// stop its work. An ended session never comes back to life.
///
/// The clock cannot help an owner that checks the session, is suspended, and then writes to a
/// resource. Nor does it run in a virtual machine that is suspended. The resource must therefore
/// compare fencing tokens: it refuses a token that is lower than the highest it has seen.
public final class Session {

  private final SampoClient client;
  private final InnerClient inner;
  private final LeaseKeeper keeper;
  private final Set<ByteString> queues = ConcurrentHashMap.newKeySet();

  Session(SampoClient client, InnerClient inner, LeaseKeeper keeper) {
    this.client = client;
    this.inner = inner;
    this.keeper = keeper;
  }

  /// The id of the lease, for keys that shall be deleted when the session ends.
  public long lease() {
    return keeper.lease();
  }

  /// Whether the session has not ended. Exact also after the process was suspended.
  public boolean isAlive() {
    return remaining().compareTo(Duration.ZERO) > 0;
  }

  /// The time for which the session certainly lives if no renewal succeeds any more; zero if it has
  /// ended.
  public Duration remaining() {
    return keeper.remaining();
  }

  /// Completes when the session has ended. It never fails. After the process was suspended it may
  /// complete later than [#isAlive] changes.
  public CompletionStage<Void> ended() {
    return client.deliver(keeper.ended());
  }

  /// Waits for a lock, in the order of arrival (`Lock` in etcd).
  ///
  /// Fails with [ClientException.NotFree], [ClientException.SessionEnded],
  /// [ClientException.AlreadyInQueue], and with an [sampo.etcd.EtcdException] if the user may not
  /// write the keys. While no member is reachable, it goes on trying.
  ///
  /// @param name the prefix of the keys, without the slash after it. Clients of etcd's Lock service
  ///   and of etcd's Go client with the same name share the lock.
  /// @param atMost the time to wait. To give up earlier, cancel the stage's
  ///   [CompletionStage#toCompletableFuture].
  public CompletionStage<HeldLock> lock(String name, Duration atMost) {
    return lock(LockQueue.exclusive(name), atMost);
  }

  /// Waits for a lock that many readers can have at the same time, while no writer has it. In the
  /// order of arrival: a reader also waits for a writer that waits already. Otherwise as [#lock].
  ///
  /// @param name not that of a lock or a semaphore
  public CompletionStage<HeldLock> readLock(String name, Duration atMost) {
    return lock(LockQueue.reader(name), atMost);
  }

  /// Waits for a lock that excludes all readers and writers; see [#readLock]. A session cannot turn
  /// its read lock into a write lock: it releases the first, and reads again what it has read.
  public CompletionStage<HeldLock> writeLock(String name, Duration atMost) {
    return lock(LockQueue.writer(name), atMost);
  }

  /// Waits for one of several places. Otherwise as [#lock].
  ///
  /// The owners have different fencing tokens at the same time, so a resource cannot refuse the
  /// lower ones. A transaction with [Transaction#ifHeld(HeldLock)] has an effect only while the
  /// place is held.
  ///
  /// @param places the number of places, which is the same for all callers
  /// @throws IllegalArgumentException if there are no places
  public CompletionStage<HeldLock> semaphore(String name, int places, Duration atMost) {
    return lock(LockQueue.semaphore(name, places), atMost);
  }

  private CompletionStage<HeldLock> lock(LockQueue queue, Duration atMost) {
    return owned(
        LockWaiter.first(inner, this, queue, ByteString.EMPTY, atMost),
        place -> new HeldLock(client, place));
  }

  /// Waits until this session is the leader of an election (`Campaign` in etcd). It has the errors
  /// and parameters of [#lock].
  ///
  /// @param value tells others about the leader, such as its address
  public CompletionStage<Leadership> campaign(String name, ByteString value, Duration atMost) {
    return owned(
        LockWaiter.first(inner, this, LockQueue.exclusive(name), value, atMost),
        place -> new Leadership(client, place));
  }

  /// Adds a queue to those of this session.
  ///
  /// @return false if it is one of them already
  boolean enter(ByteString name) {
    return queues.add(name);
  }

  void left(ByteString name) {
    queues.remove(name);
  }

  /// Ends the session, and revokes its lease. This deletes all keys of the lease, and so releases
  /// all locks and leaderships.
  ///
  /// @return fails as a write does; then the lease expires by itself
  public CompletionStage<LeaseRevokeResponse> close() {
    keeper.end();
    return client.revokeLease(keeper.lease());
  }

  /// Gives the first place in a queue to the caller, or leaves the queue if the caller has
  /// cancelled.
  private <T> CompletableFuture<T> owned(
      CompletableFuture<LockWaiter> wait, Function<LockWaiter, T> owner) {
    var answer = new CompletableFuture<T>();
    var unused = answer.whenComplete((owned, failure) -> wait.cancel(false));
    wait.whenComplete(
        (place, failure) ->
            inner
                .threads()
                .callbacks()
                .execute(
                    () -> {
                      if (failure != null) {
                        answer.completeExceptionally(failure);
                      } else if (!answer.complete(owner.apply(place))) {
                        place.giveUp();
                      }
                    }));
    return answer;
  }
}
