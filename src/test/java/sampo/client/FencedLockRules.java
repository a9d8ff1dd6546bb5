package sampo.client;

import static java.util.concurrent.TimeUnit.DAYS;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static sampo.client.RecipeRules.TTL;
import static sampo.client.RecipeRules.await;
import static sampo.client.RecipeRules.failureOf;
import static sampo.client.RecipeRules.get;

import com.google.protobuf.ByteString;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import sampo.coordination.Fence;
import sampo.coordination.FencedLock;
import sampo.coordination.LockLostException;

/// The rules of a [FencedLock], for any real cluster. A test with the number of a bug report of
/// Curator or Redisson arranges the race of that report.
abstract class FencedLockRules extends CoordinationFixture {

  private final FencedLock lock = session.reentrantLock(name);
  private final FencedLock rivals = rival.reentrantLock(name);

  FencedLockRules(String endpoint) {
    super(endpoint);
  }

  private static Fence lockAndUnlock(FencedLock lock) throws InterruptedException {
    lock.lockInterruptibly();
    try {
      return lock.fence();
    } finally {
      lock.unlock();
    }
  }

  @Test
  void aThreadLocksAgainThroughAnyLockOfTheName() throws InterruptedException {
    lock.lock();
    var fence = lock.fence();
    assertThat(session.reentrantLock(name).tryLock()).isTrue();
    assertThat(lock.tryLock(-1, DAYS)).isTrue();
    lock.unlock();
    lock.unlock();
    assertThat(lock.fence()).isEqualTo(fence);
    assertThat(get(Task.start(lock::tryLock).result())).isFalse();
    assertThat(get(Task.start(lock::isHeldByCurrentThread).result())).isFalse();
    assertThat(failureOf(Task.start(lock::fence).result()))
        .isExactlyInstanceOf(IllegalMonitorStateException.class);
    lock.unlock();
    assertThat(keys()).isEmpty();
    assertThatThrownBy(lock::unlock).isExactlyInstanceOf(IllegalMonitorStateException.class);
    assertThatThrownBy(() -> session.reentrantLock(""))
        .isInstanceOf(IllegalArgumentException.class);
    assertThat(log.with(name)).isEmpty();
  }

  @Test
  void platformAndVirtualThreadsOfTwoSessionsTakeTurns() {
    List<Long> tokens = new ArrayList<>();
    IntStream.range(0, 40)
        .mapToObj(i ->
            Task.start(
                i % 4 < 2 ? Thread.ofVirtual() : Thread.ofPlatform(),
                () -> {
                  var own = i % 2 == 0 ? lock : rivals;
                  own.lock();
                  int before = tokens.size();
                  assertThat(accepts(own.fence())).isTrue();
                  assertThat(tokens).hasSize(before);
                  tokens.add(own.fence().token());
                  own.unlock();
                  return null;
                }))
        .toList()
        .forEach(task -> get(task.result()));
    assertThat(tokens).hasSize(40).isSorted().doesNotHaveDuplicates();
    assertThat(keys()).isEmpty();
  }

  @Test
  void aWaitThatTimesOutLeavesNothing() throws InterruptedException {
    assertThat(rivals.tryLock(1, NANOSECONDS)).isTrue();
    assertThat(lock.tryLock()).isFalse();
    assertThat(lock.tryLock(30, MILLISECONDS)).isFalse();
    assertThat(keys()).containsExactly(rivals.fence().key().toStringUtf8());
    await(() -> proxy.watches() == 0);
    rivals.unlock();
    assertThat(lock.tryLock(Long.MAX_VALUE, DAYS)).isTrue();
  }

  @Test
  void aWaitThatEndsBehindAnotherOfItsSessionIsForgotten() {
    rivals.lock();
    var ahead = session.lock(name);
    awaitKeys(2);
    var value = valueOfACancelledWait();
    await(() -> {
      System.gc();
      return value.refersTo(null);
    });
    assertThat(ahead).isNotDone();
  }

  private WeakReference<ByteString> valueOfACancelledWait() {
    var value = ByteString.copyFromUtf8(name);
    var wait = session.campaign(name, value);
    awaitKeys(3);
    get(client.get(name));
    wait.toCompletableFuture().cancel(false);
    awaitKeys(2);
    return new WeakReference<>(value);
  }

  /// CURATOR-205: further interrupts must not end the deletion of the key.
  @Test
  void aWaitThatIsInterruptedAgainAndAgainLeavesNothing() {
    rivals.lock();
    var waiter = Task.start(() -> lockAndUnlock(lock));
    awaitKeys(2);
    while (!waiter.result().isDone()) {
      waiter.thread().interrupt();
      Thread.yield();
    }
    assertThat(failureOf(waiter.result())).isInstanceOf(InterruptedException.class);
    assertThat(keys()).hasSize(1);
  }

  /// CURATOR-468.
  @Test
  void anInterruptEndsNeitherLockNorUnlock() {
    Thread.currentThread().interrupt();
    lock.lock();
    lock.unlock();
    assertThatThrownBy(lock::lockInterruptibly).isInstanceOf(InterruptedException.class);
    assertThat(keys()).isEmpty();
  }

  /// CURATOR-79 and Redisson 2714.
  @Test
  void anInterruptBeforeTheResponseThatGrantsTheLockLeavesNothing() {
    var granted = proxy.holdResponse("Txn");
    var waiter = Task.start(() -> lockAndUnlock(lock));
    granted.awaitArrival();
    waiter.thread().interrupt();
    await(() -> !waiter.thread().isInterrupted());
    granted.pass();
    assertThat(failureOf(waiter.result())).isInstanceOf(InterruptedException.class);
    assertThat(keys()).isEmpty();
  }

  /// Redisson 4822.
  @Test
  void anAcquisitionWhoseResponseIsLostCountsOnce() {
    var granted = proxy.holdResponse("Txn");
    var owner = Task.start(() -> lockAndUnlock(lock));
    granted.loseConnection();
    get(owner.result());
    assertThat(keys()).isEmpty();
  }

  /// Redisson 4871.
  @Test
  void anUnlockWhoseResponseIsLostIsNoLoss() {
    lock.lock();
    var lost = lock.lost().toCompletableFuture();
    await(() -> proxy.watches() == 1);
    var deleted = proxy.holdResponse("Txn");
    var next =
        Task.start(() -> {
          rivals.lock();
          deleted.loseConnection();
          return rivals.fence();
        });
    lock.unlock();
    assertThat(accepts(get(next.result()))).isTrue();
    assertThat(lost).isNotDone();
    assertThat(log.with(name)).isEmpty();
  }

  /// CURATOR-678: the first deletion arrives when the thread has the lock again.
  @Test
  void anUnlockInAnOutageIsRetriedAndItsLateCopySparesTheNextHold() {
    lock.lock();
    var first = lock.fence();
    var deletion = proxy.holdRequest("Txn");
    Thread.ofVirtual().start(deletion::loseConnection);
    lock.unlock();
    lock.lock();
    var late = proxy.holdResponse("Txn");
    deletion.pass();
    late.awaitArrival();
    assertThat(lock.fence().token()).isGreaterThan(first.token());
    assertThat(accepts(lock.fence())).isTrue();
    assertThat(accepts(first)).isFalse();
  }

  /// Redisson 5761, and CURATOR-645 for latches.
  @Test
  void aReleaseAndACompactionJustBeforeTheWatchWakeTheWaiter() {
    rivals.lock();
    var watch = proxy.holdRequest("Watch");
    var waiter = Task.start(() -> lockAndUnlock(lock));
    watch.awaitArrival();
    rivals.unlock();
    var key = keys().getFirst();
    compact();
    watch.pass();
    assertThat(get(waiter.result()).key().toStringUtf8()).isEqualTo(key);
  }

  /// Redisson 3004.
  @Test
  void aWaiterWhoseKeyWasDeletedQueuesAgain() {
    rivals.lock();
    var waiter = Task.start(() -> lock.tryLock(1, DAYS) && accepts(lock.fence()));
    awaitKeys(2);
    var owner = rivals.fence().key().toStringUtf8();
    keys().stream().filter(key -> !key.equals(owner)).forEach(key -> get(direct.delete(key)));
    rivals.unlock();
    assertThat(get(waiter.result())).isTrue();
  }

  /// CURATOR-206.
  @Test
  void aHolderWhoseLeaseIsRevokedLearnsOfItAndOneLineSaysWhy() throws InterruptedException {
    lock.lock();
    lock.lock();
    var fence = lock.fence();
    var lease = revoke();
    get(lock.lost());
    assertThatThrownBy(lock::tryLock).isInstanceOf(LockLostException.class);
    assertThat(lock.isHeldByCurrentThread()).isFalse();
    assertThatThrownBy(lock::fence).isInstanceOf(LockLostException.class);
    lock.unlock();
    assertThatThrownBy(lock::unlock)
        .isInstanceOf(LockLostException.class)
        .hasMessageContaining(name);
    assertThat(accepts(fence)).isFalse();
    assertThat(lockAndUnlock(lock).token()).isGreaterThan(fence.token());
    assertThat(log.with(name))
        .containsExactly(
            "WARN session %s is lost, and with it the lock or leadership of \"%s\": %s"
                .formatted(lease, name, "its lease has expired or was revoked"));
    assertThat(log.with("session " + Long.toHexString(get(session.current()).lease()) + " is open"))
        .hasSize(1);
  }

  @Test
  void eachKindOfOwnerLearnsThatItsKeyWasDeleted() {
    var plain = get(client.openSession(TTL));
    var held = get(plain.lock(name + "/lock"));
    var reader = get(session.readLock(name + "/read"));
    var leader = get(plain.campaign(name + "/leader", ByteString.EMPTY));
    var kept = get(session.lock(name + "/kept"));
    List.of(held.key(), reader.key(), leader.key()).forEach(key -> get(direct.delete(key)));
    List.of(held.lost(), reader.lost(), leader.lost()).forEach(RecipeRules::get);
    assertThat(List.of(held.isHeld(), reader.isHeld(), leader.isHeld())).containsOnly(false);
    assertThat(kept.isHeld()).isTrue();
    assertThat(get(plain.lock(name + "/lock")).fencingToken()).isGreaterThan(held.fencingToken());
    get(held.release());
    assertThat(log.await(name + "/lock")).singleElement().asString().endsWith("was deleted");
    assertThat(keys()).hasSize(2);
    get(plain.close());
  }

  @Test
  void aHolderLearnsOfADeletionThatWasCompacted() {
    var watch = proxy.holdRequest("Watch");
    lock.lock();
    watch.awaitArrival();
    compact();
    var again = proxy.holdRequest("Watch");
    watch.pass();
    again.awaitArrival();
    assertThat(lock.isHeldByCurrentThread()).isTrue();
    get(direct.delete(lock.fence().key()));
    compact();
    again.pass();
    get(lock.lost());
  }

  @Test
  void anUnlockFindsADeletionThatNoWatchHasReported() {
    proxy.holdRequest("Watch");
    lock.lock();
    get(direct.delete(lock.fence().key()));
    assertThatThrownBy(lock::unlock)
        .isInstanceOf(LockLostException.class)
        .hasMessageEndingWith("its key was deleted");
    assertThat(log.with(name)).hasSize(1);
  }

  @Test
  void closingTheSessionEndsHoldersAndWaitersWithoutAWarning() {
    lock.lock();
    var waiter = Task.start(() -> lockAndUnlock(lock));
    awaitKeys(2);
    session.close();
    assertThat(failureOf(waiter.result())).isInstanceOf(ClientException.SessionEnded.class);
    assertThatThrownBy(lock::unlock).hasMessageEndingWith("it was closed");
    assertThatThrownBy(lock::lock).isInstanceOf(ClientException.SessionEnded.class);
    assertThat(keys()).isEmpty();
    assertThat(log.with(name)).isEmpty();
    await(() -> proxy.watches() == 0);
  }

  @Test
  void closingTheClientEndsTheWaitsOfCallbacksThatFillTheirPool() {
    rivals.lock();
    var waits = List.of(new CompletableFuture<Void>(), new CompletableFuture<Void>());
    waits.forEach(wait ->
        client.watch(
            name, _ -> assertThatThrownBy(lock::lock).satisfies(_ -> wait.complete(null))));
    awaitKeys(3);
    client.close();
    waits.forEach(RecipeRules::get);
  }

  @Test
  void closingTheClientEndsAWaitInAnOutage() {
    proxy.cut();
    var waiter = Task.start(() -> lockAndUnlock(lock));
    await(() -> waiter.thread().getState() == Thread.State.WAITING);
    client.close();
    assertThat(failureOf(waiter.result())).isInstanceOf(ClientException.Closed.class);
  }
}
