package sampo.client;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static sampo.client.Application.ATTEMPT;
import static sampo.client.Application.KNOCK;
import static sampo.client.RecipeRules.await;
import static sampo.client.RecipeRules.failureOf;
import static sampo.client.RecipeRules.get;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import sampo.api.grpc.ClientPort;
import sampo.client.CoordinationFixture.Task;
import sampo.coordination.LeaderLatch;
import sampo.coordination.PrefixCache;
import sampo.etcd.EtcdError;

/// The deadlines of locks, of closing and of a cache's freshness, in the virtual time of the
/// client. Each endpoint is a [GrpcProxy] before the same member.
@Timeout(180)
final class LockDeadlinesTest {

  private static final Duration TTL = Duration.ofDays(100);

  private final String name = UUID.randomUUID().toString();
  private final ClientLog log = new ClientLog();
  private final ClientTime time = new ClientTime();
  private final ClientPort port = new ClientPort();
  private final GrpcProxy proxy = new GrpcProxy("127.0.0.1:" + port.port());
  private final GrpcProxy second = new GrpcProxy("127.0.0.1:" + port.port());
  private final SampoClient direct =
      CoordinationFixture.builder("127.0.0.1:" + port.port()).connect();
  private final ActorSystem<Void> application = time.start("local");
  private final SampoClient client = connect(proxy);

  private SampoClient connect(GrpcProxy... members) {
    var urls = Stream.of(members).map(GrpcProxy::endpoint).toList();
    return SampoClient.create(
        application,
        ClientSettings.of(application.settings().config())
            .withEndpoints(new ClientSettings.Endpoints(urls, null, null, null)));
  }

  @AfterEach
  void stop() {
    application.terminate();
    direct.close();
    proxy.close();
    second.close();
    port.close();
    log.close();
  }

  private RenewingSession open(SampoClient own) {
    var session = own.session(TTL);
    time.get(session.current());
    return session;
  }

  /// Returns when the call blocks, and so has set its timers.
  private static <T> CompletableFuture<T> blocked(Callable<T> call) {
    var task = Task.start(call);
    await(() -> task.thread().getState() == Thread.State.WAITING);
    return task.result();
  }

  @Test
  void aTimedWaitEndsInTimeAtAMemberThatHangs() {
    var lock = open(client).reentrantLock(name);
    proxy.hang();
    var result = blocked(() -> lock.tryLock(100, MINUTES));
    time.jump(Duration.ofMinutes(110));
    assertThat(failureOf(result)).isInstanceOf(ClientException.class);
  }

  @Test
  void theWithdrawalOfItsKeyIsPartOfThatTime() {
    get(direct.session(TTL).lock(name));
    var lock = open(client).reentrantLock(name);
    var result = blocked(() -> lock.tryLock(1, MINUTES));
    await(() -> proxy.watches() == 1);
    var withdrawal = proxy.holdRequest("Txn");
    time.jump(Duration.ofSeconds(60));
    withdrawal.awaitArrival();
    time.jump(Duration.ofSeconds(6));
    assertThat(get(result)).isFalse();
  }

  @Test
  void aShortWaitGetsAFreeLockFromASlowMemberAndEndsAtOnceWithoutOne() {
    var lock = open(client).reentrantLock(name);
    var slow = proxy.holdResponse("Txn");
    var granted = blocked(() -> lock.tryLock(1, MILLISECONDS));
    slow.awaitArrival();
    time.jump(KNOCK.dividedBy(2));
    slow.pass();
    assertThat(get(granted)).isTrue();
    proxy.cut();
    long begun = client.inner().nanoTime();
    var refused = blocked(() -> lock.tryLock(1, MILLISECONDS));
    assertThat(time.<Throwable>get(refused.handle((_, failure) -> failure)))
        .isInstanceOf(ClientException.class);
    assertThat(Duration.ofNanos(client.inner().nanoTime() - begun)).isLessThan(KNOCK);
  }

  @Test
  void aWaitInABurstOfLockCallsGetsItsFreeLock() {
    var session = open(client);
    var slow = proxy.holdResponse("Txn");
    var result = blocked(() -> session.reentrantLock(name).tryLock(1, MINUTES));
    slow.awaitArrival();
    for (int other = 0; other < 3; other++) {
      get(session.lock(name + other));
      time.jump(Duration.ofMinutes(2));
      get(client.get(name));
    }
    slow.pass();
    assertThat(get(result)).isTrue();
  }

  @Test
  void aWaitBehindOtherRequestsIsRefusedInTime() {
    var lock = open(client).reentrantLock(name);
    var slow = proxy.holdResponse("Txn");
    var result = blocked(() -> lock.tryLock(1, MINUTES));
    slow.awaitArrival();
    get(client.put(name, "busy"));
    time.jump(Duration.ofSeconds(66));
    assertThat(get(result)).isFalse();
  }

  @Test
  void aShortWaitOfAStartingClientWaitsForItsFirstSession() {
    var grant = proxy.holdResponse("LeaseGrant");
    var lock = client.session(TTL).reentrantLock(name);
    grant.awaitArrival();
    var result = blocked(() -> lock.tryLock(1, MILLISECONDS));
    time.jump(KNOCK.multipliedBy(2));
    grant.pass();
    assertThat(time.get(result)).isTrue();
  }

  @Test
  void aLockLeavesAMemberThatHangsForOneThatResponds() {
    second.cut();
    var own = connect(proxy, second);
    var lock = open(own).reentrantLock(name);
    second.heal();
    proxy.hang();
    var result = blocked(() -> lock.tryLock(1, MINUTES));
    int checks = second.checks();
    await(() -> proxy.hanging() == 1);
    time.jump(KNOCK.dividedBy(4));
    await(() -> proxy.hanging() == 2 && second.checks() > checks);
    time.until(() -> own.inner().route().describe().contains(second.endpoint() + " is there"));
    time.jump(KNOCK.dividedBy(4));
    assertThat(time.get(result)).isTrue();
  }

  @Test
  void aLockStaysAtAMemberThatIsOnlySlow() {
    var own = connect(proxy, second);
    time.until(() -> time.get(own.inner().route().search()) && proxy.checks() > 1);
    var lock = open(own).reentrantLock(name);
    var slow = proxy.holdResponse("Txn");
    var writes = new AtomicInteger();
    own.observe(operation -> _ -> writes.addAndGet(operation.equals("TXN") ? 1 : 0));
    var result = blocked(lock::tryLock);
    slow.awaitArrival();
    for (int step = 0; step < 6; step++) {
      time.jump(KNOCK.dividedBy(4));
      get(own.inner().route().next(Set.of()).check());
    }
    assertThat(writes).hasValue(0);
    slow.pass();
    assertThat(get(result)).isTrue();
  }

  @Test
  void allLatchesAndTheSessionShareOneTimeoutInAnOutage() {
    var session = open(client);
    var latches = IntStream.range(0, 3).mapToObj(i -> session.leaderLatch(name + i, "me")).toList();
    time.until(() -> latches.stream().allMatch(LeaderLatch::isLeader));
    proxy.hang();
    var closed =
        Task.start(() -> {
          latches.forEach(LeaderLatch::close);
          session.close();
          client.close();
          return true;
        });
    await(() ->
        Stream.of(closed.thread().getStackTrace())
            .anyMatch(frame -> frame.getMethodName().equals("uninterruptibly")));
    time.jump(Application.TIMEOUT.multipliedBy(19).dividedBy(20));
    assertThat(get(closed.result())).isTrue();
  }

  /// As from two shutdown hooks.
  @Test
  void aClientThatIsClosedLetsTheRevocationOfItsSessionEnd() {
    var session = open(client);
    time.get(session.lock(name));
    proxy.hang();
    var _ = session.closeAsync();
    client.close();
    assertThat(client.inner().calls().hasEnded()).isFalse();
    time.jump(Application.TIMEOUT);
    await(client.inner().calls()::hasEnded);
  }

  @Test
  void aClosedSessionIsRenewedForAThreadThatHoldsALock() {
    var session = client.session(Duration.ofDays(6));
    var lock = session.reentrantLock(name);
    try (var worker = new LockCaller(CallerKind.PLATFORM, client)) {
      assertThat(time.get(worker.submit(() -> lock.tryLock()))).isTrue();
      var own = time.get(session.current());
      var closed = session.closeAsync();
      time.jump(Application.TIMEOUT);
      get(closed);
      get(session.closeAsync());
      assertThat(log.await(name)).singleElement().asString().contains("lives on");
      client.close();
      for (int renewal = 0; renewal < 5; renewal++) {
        time.jump(Duration.ofDays(1));
        time.until(() -> {
          time.jump(Duration.ofMinutes(10));
          return own.remaining().compareTo(Duration.ofDays(5)) > 0;
        });
      }
      assertThat(get(worker.submit(lock::isHeldByCurrentThread))).isTrue();
    }
  }

  @Test
  void aRejectedUnlockIsLoggedAndRetried() {
    var lock = open(client).reentrantLock(name);
    lock.lock();
    proxy.rejectNext("Txn", EtcdError.PERMISSION_DENIED);
    lock.unlock();
    assertThat(log.await(name)).singleElement().asString().contains("WARN", "permission denied");
    assertThat(RecipeRules.keysOf(direct, name)).hasSize(1);
    time.jump(ATTEMPT);
    await(() -> RecipeRules.keysOf(direct, name).isEmpty());
  }

  @Test
  void aThreadThatPollsGetsTheLockWhenItsOwnerReleasesIt() {
    var owner = get(direct.session(TTL).lock(name));
    var lock = open(client).reentrantLock(name);
    try (var poller = new LockCaller(CallerKind.PLATFORM, client)) {
      for (int refusal = 0; refusal < 2; refusal++) {
        var refused = poller.submit(() -> LockCaller.Call.TRY_FOR_LONG.make(lock));
        time.until(() -> proxy.watches() == 1);
        assertThat(RecipeRules.keysOf(direct, name)).hasSize(2);
        time.jump(Duration.ofDays(1));
        assertThat(time.get(refused)).isEqualTo("false");
        // A poll that the jump has caused may open another stream, which ends with that poll.
        time.until(() -> {
          time.jump(ATTEMPT.dividedBy(2));
          return proxy.watches() == 0;
        });
      }
      var next = poller.submit(() -> LockCaller.Call.TRY_FOR_LONG.make(lock));
      time.until(() -> proxy.watches() == 1);
      assertThat(RecipeRules.keysOf(direct, name)).hasSize(1);
      owner.close();
      assertThat(time.get(next)).isEqualTo("true");
    }
  }

  /// Lets the watches of the caches ask for their progress, and get none, as at a member that lags.
  private void pass(Duration duration) {
    var step = ATTEMPT.dividedBy(20);
    for (long left = duration.dividedBy(step); left > 0; left--) {
      time.jump(step);
      get(client.get(name));
      get(client.status());
    }
  }

  private PrefixCache<String, String> cacheWithoutEvents() throws Exception {
    var watch = proxy.holdResponse("Watch");
    var cache = client.keySpace(name + "/", Codec.UTF8, Codec.UTF8).cache();
    cache.await(RecipeRules.TIMEOUT);
    watch.awaitArrival();
    return cache;
  }

  @Test
  void aCacheAtAMemberThatLagsIsStale() throws Exception {
    get(direct.put(name + "/a", "1"));
    for (Runnable write :
        List.<Runnable>of(
            () -> get(direct.put(name + "/a", "2")), () -> get(direct.delete(name + "/a")))) {
      try (var cache = cacheWithoutEvents()) {
        write.run();
        pass(ATTEMPT.multipliedBy(2));
        assertThat(cache.view().isStale()).isTrue();
      }
    }
  }

  /// The watches of old versions of etcd tell no progress.
  @Test
  void aCacheIsFreshWithoutProgressWhileOnlyOtherKeysChange() throws Exception {
    get(direct.put(name + "/a", "1"));
    var cache = cacheWithoutEvents();
    get(direct.put(name + "-other", "1"));
    pass(ATTEMPT.multipliedBy(4));
    time.until(() -> {
      pass(ATTEMPT.dividedBy(20));
      return !cache.view().isStale();
    });
  }

  @Test
  void theIdleCachesOfAClientShareTheirReads() throws Exception {
    var caches =
        IntStream.range(0, 20)
            .mapToObj(i -> client.keySpace(name + i + "/", Codec.UTF8, Codec.UTF8).cache())
            .toList();
    await(() -> proxy.watches() == caches.size());
    var requests = new CopyOnWriteArrayList<String>();
    client.observe(operation -> {
      requests.add(operation);
      return _ -> {};
    });
    time.jump(ATTEMPT.dividedBy(2));
    time.until(() -> requests.stream().filter("WATCH"::equals).count() >= caches.size());
    assertThat(requests.stream().filter("RANGE"::equals)).hasSize(1);
  }
}
