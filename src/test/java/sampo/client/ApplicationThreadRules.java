package sampo.client;

import static java.util.concurrent.TimeUnit.DAYS;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static sampo.client.RecipeRules.TIMEOUT;
import static sampo.client.RecipeRules.TTL;
import static sampo.client.RecipeRules.await;
import static sampo.client.RecipeRules.failureOf;
import static sampo.client.RecipeRules.get;

import com.google.common.util.concurrent.Uninterruptibles;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import sampo.client.recipes.Latches;
import sampo.coordination.FencedLock;
import sampo.coordination.Leader;
import sampo.coordination.LockLostException;

/// Locks, latches and caches where they meet the threads and the life cycle of an application, for
/// any real cluster.
abstract class ApplicationThreadRules extends CoordinationFixture {

  private final String endpoint;
  private final FencedLock lock = session.reentrantLock(name);
  private final FencedLock rivals = rival.reentrantLock(name);

  ApplicationThreadRules(String endpoint) {
    super(endpoint);
    this.endpoint = endpoint;
  }

  private long revision() {
    return get(direct.get(name)).getHeader().getRevision();
  }

  private static <T> T on(LockCaller caller, Callable<T> call) {
    return get(
        caller.submit(() -> {
          try {
            return call.call();
          } catch (Exception failure) {
            throw new AssertionError(failure);
          }
        }));
  }

  private static void on(LockCaller caller, Runnable call) {
    on(caller, Executors.callable(call));
  }

  /// `-Dtwin.seeds=N` runs more programs.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void programsRunAsOnAFairReentrantLock(boolean hasFaults) {
    var steps = new ArrayList<String>();
    for (long seed = 0; seed < Long.getLong("twin.seeds", 4); seed++) {
      try (var twin = new LockTwin(seed, hasFaults, direct, () -> builder(endpoint).connect())) {
        steps.addAll(twin.run(80));
      }
    }
    assertThat(String.join("\n", steps))
        .contains("returns false", "InterruptedException", "shuts down", hasFaults ? "loses" : "");
  }

  @Test
  void tasksOfAPoolThatNestLocksExcludeEachOtherAndEnd() {
    var inside = new AtomicInteger();
    Runnable task =
        () -> {
          lock.lock();
          assertThat(inside.incrementAndGet()).isOne();
          session.reentrantLock(name + "-inner").lock();
          session.reentrantLock(name + "-inner").unlock();
          inside.decrementAndGet();
          lock.unlock();
        };
    var pool = new ForkJoinPool(3);
    var tasks =
        CompletableFuture.supplyAsync(
            () ->
                IntStream.range(0, 20)
                    .mapToObj(_ -> CompletableFuture.runAsync(task, pool))
                    .toList(),
            pool);
    get(tasks).forEach(RecipeRules::get);
    pool.shutdown();
    assertThat(keys()).isEmpty();
  }

  @Test
  void anUncontendedTryLockAndItsUnlockTakeOneRequestEach() {
    var requests = new CopyOnWriteArrayList<String>();
    client.observe(operation -> _ -> requests.add(operation));
    assertThat(lock.tryLock()).isTrue();
    lock.unlock();
    await(() -> requests.stream().filter("TXN"::equals).count() == 2);
    // A stalled machine holds the lock long enough for the watch of its key.
    assertThat(requests.stream().filter(operation -> !operation.equals("WATCH"))).hasSize(2);
  }

  @Test
  void aCallThatCannotWaitWritesNothing() throws InterruptedException {
    rivals.lock();
    long before = revision();
    assertThat(lock.tryLock()).isFalse();
    assertThat(lock.tryLock(0, DAYS)).isFalse();
    assertThat(get(session.tryLock(name))).isEmpty();
    assertThat(
            List.of(
                session.readLock(name, Duration.ZERO), session.semaphore(name, 2, Duration.ZERO)))
        .allMatch(call -> failureOf(call) instanceof ClientException.NotFree);
    assertThat(revision()).isEqualTo(before);
  }

  @Test
  void aThreadThatPollsWritesTwiceForEachOwner() throws InterruptedException {
    for (int owner = 0; owner < 2; owner++) {
      rivals.lock();
      assertThat(lock.tryLock(20, MILLISECONDS)).isFalse();
      assertThat(lock.tryLock(20, MILLISECONDS)).isFalse();
      long before = revision();
      for (int poll = 0; poll < 5; poll++) {
        assertThat(lock.tryLock(20, MILLISECONDS)).isFalse();
      }
      assertThat(revision()).isEqualTo(before);
      rivals.unlock();
    }
    assertThat(lock.tryLock(20, MILLISECONDS)).isTrue();
  }

  @Test
  void aThreadThatDoesNotUnlockALostLockIsToldOnce() {
    for (boolean asks : List.of(true, false)) {
      lock.lock();
      revoke();
      get(lock.lost());
      if (asks) {
        assertThat(lock.isHeldByCurrentThread()).isFalse();
      } else {
        assertThatThrownBy(lock::lock).isInstanceOf(LockLostException.class);
      }
      assertThat(lock.tryLock()).isTrue();
      assertThat(accepts(lock.fence())).isTrue();
      assertThat(session.heldLocks()).isOne();
      lock.unlock();
      assertThat(keys()).isEmpty();
    }
    assertThat(List.of(session.heldLocks(), session.lostLocks())).containsExactly(0L, 2L);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aShutdownLeavesAThreadItsLockUntilItUnlocks(boolean closesSession) {
    try (var worker = new LockCaller(CallerKind.PLATFORM, client)) {
      on(worker, lock::lock);
      long lease = get(session.current()).lease();
      var waiter = Task.start(() -> lock.tryLock(1, DAYS));
      awaitKeys(2);
      var closed = closesSession ? session.closeAsync() : CompletableFuture.completedStage(null);
      client.close();
      assertThat(failureOf(waiter.result())).isInstanceOf(ClientException.class);
      assertThat(failureOf(client.get(name))).isInstanceOf(ClientException.Closed.class);
      awaitKeys(1);
      assertThat(rivals.tryLock()).isFalse();
      assertThat(on(worker, lock::isHeldByCurrentThread)).isTrue();
      on(worker, lock::unlock);
      get(closed);
      await(client.inner().calls()::hasEnded);
      assertThat(keys()).isEmpty();
      assertThat(get(direct.leaseTimeToLive(lease, false)).getTTL() < 0).isEqualTo(closesSession);
    }
  }

  @Test
  void aShutdownDoesNotWaitForAThreadThatHasEnded() {
    var end = new CountDownLatch(1);
    var locked = new CompletableFuture<Void>();
    var owner =
        Task.start(() -> {
          lock.lock();
          locked.complete(null);
          end.await();
          return null;
        });
    get(locked);
    assertThat(session.heldLocks()).isOne();
    var closed = session.closeAsync();
    end.countDown();
    get(closed);
    assertThat(keys()).isEmpty();
    // This keeps the thread from the garbage collector, which would end its hold too.
    assertThat(owner.thread().isAlive()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSessionLivesUntilItsLeaderHasStopped(boolean closesSession) {
    var turns = new Turns();
    var stopped = new CompletableFuture<Void>();
    turns.atLoss = stopped::join;
    session.leaderLatch(name, "me", turns);
    turns.await(1);
    var closed = closesSession ? session.closeAsync() : CompletableFuture.completedStage(null);
    client.close();
    turns.await(2);
    assertThat(session.isAlive()).isTrue();
    assertThat(accepts(turns.fences.getFirst())).isTrue();
    stopped.complete(null);
    get(closed);
    awaitKeys(0);
    await(client.inner().calls()::hasEnded);
  }

  /// The owner of a [HeldLock] has the rest of the lease to stop, as after a lost session.
  @Test
  void closingOnlyTheClientDeletesTheKeysOfLatchesAndNoOthers() throws InterruptedException {
    var held = get(session.lock(name + "-held"));
    assertThat(session.leaderLatch(name, "leader").await(TIMEOUT)).isTrue();
    session.leaderLatch(name, "follower");
    awaitKeys(2);
    client.close();
    get(held.lost());
    await(client.inner().calls()::hasEnded);
    assertThat(keys()).isEmpty();
    assertThat(RecipeRules.keysOf(direct, name + "-held")).hasSize(1);
  }

  @Test
  void pausedLatchesLeaveTheirElectionsAndComeBack() throws InterruptedException {
    var turns = new Turns();
    var latch = session.leaderLatch(name, "me", turns);
    turns.await(1);
    session.pauseLatches();
    turns.await(2);
    var late = session.leaderLatch(name, "late");
    assertThat(latch.await(Duration.ofMillis(20))).isFalse();
    assertThat(keys()).isEmpty();
    assertThat(late.await(TIMEOUT)).isTrue();
    late.close();
    for (int round = 0; round < 20; round++) {
      session.resumeLatches();
      session.pauseLatches();
      assertThat(keys()).isEmpty();
    }
    session.resumeLatches();
    assertThat(latch.await(TIMEOUT)).isTrue();
    assertThat(keys()).hasSize(1);
    assertThat(log.with(name)).isEmpty();
  }

  @Test
  void aPauseEndsWhenAnotherThreadResumesTheLatches() {
    var turns = new Turns();
    var started = new CompletableFuture<Void>();
    turns.atGain = started::join;
    var latch = session.leaderLatch(name, "me", turns);
    turns.await(1);
    var paused = CompletableFuture.runAsync(session::pauseLatches, Thread::startVirtualThread);
    await(() -> !latch.isLeader());
    session.resumeLatches();
    get(paused);
    started.complete(null);
  }

  @Test
  void aListenerThatClosesItsSessionLeadsUntilItReturns() {
    var turns = new Turns();
    var closed = new CompletableFuture<Void>();
    var stopped = new CompletableFuture<Void>();
    turns.atGain =
        () -> {
          session.close();
          closed.complete(null);
          stopped.join();
        };
    session.leaderLatch(name, "me", turns);
    get(closed);
    assertThat(accepts(turns.fences.getFirst())).isTrue();
    stopped.complete(null);
    await(() -> !session.isAlive());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void listenersThatEndAllLatchesDoNotWaitForEachOther(boolean pauses) {
    Runnable end = pauses ? session::pauseLatches : session::close;
    var closed = new AtomicInteger();
    for (var election : List.of(name + "-a", name + "-b")) {
      var turns = new Turns();
      turns.atLoss =
          () -> {
            end.run();
            closed.incrementAndGet();
          };
      session.leaderLatch(election, "me", turns);
      turns.await(1);
    }
    get(session.closeAsync());
    await(() -> closed.get() == 2);
  }

  @Test
  void aListenerWaitsForAnotherOneThatWaitsForAThird() throws InterruptedException {
    var released = new CompletableFuture<Void>();
    var returned = new CountDownLatch(1);
    var last = new Turns();
    last.atLoss = released::join;
    var third = session.leaderLatch(name + "-c", "me", last);
    var middle = new Turns();
    middle.atLoss = third::close;
    var second = session.leaderLatch(name + "-b", "me", middle);
    var first = new Turns();
    first.atLoss =
        () -> {
          second.close();
          returned.countDown();
        };
    var latch = session.leaderLatch(name + "-a", "me", first);
    List.of(first, middle, last).forEach(turns -> turns.await(1));
    Thread.startVirtualThread(latch::close);
    last.await(2);
    try {
      assertThat(returned.await(3 * Latches.CHECK_INTERVAL.toMillis(), TimeUnit.MILLISECONDS))
          .isFalse();
    } finally {
      released.complete(null);
    }
    returned.await();
  }

  @Test
  void anybodyLearnsWhoLeadsAndThatNobodyDoes() throws InterruptedException {
    var leaders = new LinkedBlockingQueue<Optional<Leader>>();
    direct.watchLeader(name, leaders::add);
    assertThat(leaders.take()).isEmpty().isEqualTo(get(direct.leader(name)));
    var latch = session.leaderLatch(name, "me");
    assertThat(latch.await(TIMEOUT)).isTrue();
    assertThat(leaders.take())
        .contains(new Leader("me", latch.fence().orElseThrow()))
        .isEqualTo(get(direct.leader(name)));
    latch.close();
    assertThat(leaders.take()).isEmpty();
  }

  /// The connection has room for 12 streams, and no thread for callbacks is free.
  @ParameterizedTest
  @EnumSource
  void recipesWaitNeitherForCallbacksNorForStreams(CallerKind kind) {
    var end = new CountDownLatch(1);
    try (var narrow = new GrpcProxy(endpoint, 12);
        var busy = builder(narrow.endpoint()).connect();
        var own = busy.session(TTL);
        var caller = new LockCaller(kind, busy)) {
      try {
        var watches = IntStream.range(0, 30).mapToObj(i -> busy.watch(name + i, _ -> {})).toList();
        watches.forEach(watch -> get(watch.started()));
        await(() -> narrow.watches() == watches.size());
        for (int task = 0; task < 1100; task++) {
          busy.inner()
              .threads()
              .callbacks()
              .execute(() -> Uninterruptibles.awaitUninterruptibly(end));
        }
        useEachRecipe(busy, own, caller);
      } finally {
        end.countDown();
      }
    }
  }

  private void useEachRecipe(SampoClient busy, RenewingSession own, LockCaller caller) {
    var turns = new Turns();
    var latch = own.leaderLatch(name + "-leader", "me", turns);
    var cache = busy.keySpace(name + "-cache/", Codec.UTF8, Codec.UTF8).cache();
    var held = own.reentrantLock(name);
    on(caller, held::lock);
    assertThat(on(caller, () -> latch.await(TIMEOUT))).isTrue();
    on(caller, () -> cache.await(TIMEOUT));
    long written = get(direct.put(name + "-cache/a", "1")).getHeader().getRevision();
    assertThat(on(caller, () -> cache.await(written, TIMEOUT)).entries()).containsKey("a");
    get(direct.delete(on(caller, held::fence).key()));
    get(direct.delete(latch.fence().orElseThrow().key()));
    get(on(caller, held::lost));
    turns.await(3);
    on(caller, latch::close);
    on(caller, cache::close);
    on(caller, own::close);
    turns.await(4);
  }
}
