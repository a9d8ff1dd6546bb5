package sampo.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static sampo.client.Application.ATTEMPT;
import static sampo.client.Application.KNOCK;

import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import sampo.api.grpc.ClientPort;
import sampo.client.CoordinationFixture.Task;
import sampo.coordination.LockLostException;
import sampo.coordination.PrefixCache;

/// Locks, latches, caches and the state of the connection when the time of the client passes. The
/// time of the member stands still, so no lease expires there.
@Timeout(180)
final class CoordinationTimeTest {

  private static final Duration TTL = Duration.ofMinutes(30);

  private final String name = UUID.randomUUID().toString();
  private final ClientLog log = new ClientLog();
  private final ClientTime time = new ClientTime();
  private final ClientPort port = new ClientPort();
  private final GrpcProxy proxy = new GrpcProxy("127.0.0.1:" + port.port());
  private final SampoClient direct =
      CoordinationFixture.builder("127.0.0.1:" + port.port()).connect();
  private final ActorSystem<Void> application = time.start("local");
  private final SampoClient client =
      SampoClient.create(
          application,
          ClientSettings.of(application.settings().config())
              .withEndpoints(
                  new ClientSettings.Endpoints(List.of(proxy.endpoint()), null, null, null)));

  @AfterEach
  void stop() {
    client.close();
    direct.close();
    application.terminate();
    proxy.close();
    port.close();
    log.close();
  }

  /// Returns when a request has found the outage.
  private void cutOff() {
    proxy.cut();
    var read = client.withTimeout(Duration.ofMillis(200)).get(name);
    assertThat(time.<Throwable>get(read.handle((_, failure) -> failure))).isNotNull();
  }

  /// CURATOR-696: the key of the lost session is still the first when the cluster returns.
  @Test
  void aLeaderThatWasSuspendedDoesNotLeadOnItsOldKey() {
    var session = client.session(TTL);
    var turns = new Turns();
    var stopped = new CompletableFuture<Void>();
    turns.atGain = stopped::join;
    var latch = session.leaderLatch(name, "me", turns);
    time.until(latch::isLeader);
    var lease = Long.toHexString(time.get(session.current()).lease());
    time.jump(TTL);
    assertThat(latch.isLeader()).isFalse();
    assertThat(log.await(name)).singleElement().asString().contains(lease, "not renewed in time");
    time.get(session.current());
    assertThat(latch.isLeader()).isFalse();
    assertThat(RecipeRules.keysOf(direct, name)).hasSize(1);
    stopped.complete(null);
    time.until(() -> turns.calls.size() == 3);
    assertThat(turns.fences.getLast().token()).isGreaterThan(turns.fences.getFirst().token());
  }

  @Test
  void anOutageIsOneWarningWithItsCauseAndItsEndIsLogged() {
    var session = client.session(TTL);
    var lock = session.reentrantLock(name);
    lock.lock();
    var lease = Long.toHexString(time.get(session.current()).lease());
    var failures = new CopyOnWriteArrayList<String>();
    client.observe(operation -> ended -> failures.add(ended.failure() == null ? "" : operation));
    cutOff();
    time.jump(TTL.dividedBy(3));
    for (var lost = lock.lost().toCompletableFuture(); !lost.isDone(); ) {
      time.jump(ATTEMPT);
      time.get(direct.get(name));
    }
    assertThatThrownBy(lock::unlock)
        .isInstanceOf(LockLostException.class)
        .hasMessageContaining(proxy.endpoint());
    time.until(() -> {
      time.jump(Application.TIMEOUT);
      return failures.stream().filter("LEASE_GRANT"::equals).count() > 1;
    });
    proxy.heal();
    time.until(session::isAlive);
    assertThat(log.with(proxy.endpoint())).singleElement().asString().contains("WARN", lease, name);
    var next = Long.toHexString(time.get(session.current()).lease());
    assertThat(log.await("session " + next + " is open")).hasSize(1);
  }

  @Test
  void theKeysOfALostSessionThatNobodyOwnsAreDeletedAfterTheOutage() {
    var session = client.withTimeout(KNOCK).session(TTL);
    var kept = time.get(session.lock(name + "/kept"));
    var released = time.get(session.lock(name + "/job"));
    var waiter = session.lock(name + "/job");
    time.until(() -> RecipeRules.keysOf(direct, name).size() == 3);
    cutOff();
    time.jump(TTL);
    time.get(released.lost());
    var release = released.release().toCompletableFuture();
    time.until(() -> {
      time.jump(KNOCK);
      return release.isCompletedExceptionally();
    });
    proxy.heal();
    assertThat(time.get(waiter).fencingToken()).isGreaterThan(released.fencingToken());
    assertThat(RecipeRules.keysOf(direct, name)).hasSize(2).contains(kept.key().toStringUtf8());
  }

  @Test
  void closingALatchWaitsForASlowListenerAndSaysSo() {
    var turns = new Turns();
    var stopped = new CompletableFuture<Void>();
    turns.atLoss = stopped::join;
    var latch = client.withTimeout(KNOCK).session(TTL).leaderLatch(name, "me", turns);
    time.until(latch::isLeader);
    var closed =
        Task.start(() -> {
          latch.close();
          return stopped.isDone();
        });
    turns.await(2);
    RecipeRules.await(() -> closed.thread().getState() == Thread.State.TIMED_WAITING);
    time.jump(KNOCK);
    assertThat(log.await(name)).singleElement().asString().endsWith("waits for its listener");
    time.jump(KNOCK);
    stopped.complete(null);
    assertThat(time.get(closed.result())).isTrue();
  }

  @Test
  void aGrantThatComesTooLateAfterALossIsNoSecondWarning() {
    var session = client.session(TTL);
    time.get(session.current());
    var granted = proxy.holdResponse("LeaseGrant");
    time.jump(TTL);
    granted.awaitArrival();
    time.jump(TTL);
    granted.pass();
    time.until(session::isAlive);
    assertThat(log.with("granted too late")).isEmpty();
  }

  @Test
  void aSessionThatCannotOpenSaysSoOnce() {
    proxy.cut();
    var failures = new CopyOnWriteArrayList<Throwable>();
    client.observe(_ -> ended -> failures.add(ended.failure()));
    var session = client.session(TTL);
    time.until(() -> {
      time.jump(Application.TIMEOUT);
      return failures.size() > 2;
    });
    assertThat(log.with(proxy.endpoint())).singleElement().asString().startsWith("WARN no session");
    proxy.heal();
    time.until(session::isAlive);
    log.await("session " + Long.toHexString(time.get(session.current()).lease()) + " is open");
  }

  @Test
  void aTimedWaitWithoutAResponseIsNotCalledTaken() {
    var lock = client.withTimeout(Duration.ofMillis(100)).session(TTL).reentrantLock(name);
    proxy.cut();
    var result = Task.start(() -> lock.tryLock(1, TimeUnit.MILLISECONDS)).result();
    assertThat(time.<Throwable>get(result.handle((_, failure) -> failure)))
        .isInstanceOf(ClientException.class);
  }

  @Test
  void aReleaseFindsADeletionAfterAnAttemptThatWasNotSent() {
    proxy.holdRequest("Watch");
    var lock = time.get(client.withTimeout(KNOCK).session(TTL).lock(name));
    RecipeRules.get(direct.delete(lock.key()));
    cutOff();
    var ended = new CopyOnWriteArrayList<String>();
    client.observe(operation -> _ -> ended.add(operation));
    var released = lock.release();
    time.jump(KNOCK);
    time.until(() -> ended.contains("TXN"));
    proxy.heal();
    time.get(released);
    assertThat(log.with(name)).singleElement().asString().endsWith("was deleted");
  }

  @Test
  void manyLocksShareTheirChecksAndEachDeletionIsFound() {
    var session = client.session(TTL);
    var locks =
        IntStream.range(0, 250).mapToObj(i -> session.lock(name + "/" + i)).toList().stream()
            .map(time::get)
            .toList();
    time.jump(HeldKeys.MOMENT);
    time.until(() -> proxy.watches() == HeldKeys.WATCHES);
    var reads = new CopyOnWriteArrayList<String>();
    client.observe(operation -> _ -> reads.add(operation));
    var deleted = IntStream.range(0, 50).mapToObj(i -> locks.get(5 * i)).toList();
    deleted.forEach(lock -> time.get(direct.delete(lock.key())));
    time.jump(ATTEMPT.dividedBy(2));
    deleted.forEach(lock -> time.get(lock.lost()));
    assertThat(locks.stream().filter(HeldLock::isHeld)).hasSize(200);
    assertThat(reads.stream().filter("TXN"::equals).count()).isLessThanOrEqualTo(3);
  }

  @Test
  void aCacheIsStaleWhenNoMemberHasConfirmedIt() throws Exception {
    var cache = client.keySpace(name + "/", Codec.UTF8, Codec.UTF8).cache();
    List<Boolean> told = new CopyOnWriteArrayList<>();
    cache.await(RecipeRules.TIMEOUT);
    cache.addListener((view, _) -> told.add(view.isStale()));
    time.until(() -> told.size() == 1);
    cutOff();
    assertThat(cache.view().isStale()).isFalse();
    time.jump(ATTEMPT.multipliedBy(2));
    assertThat(cache.view().isStale()).isTrue();
    time.until(() -> told.size() == 2);
    proxy.heal();
    time.until(() -> time.get(direct.put(name + "/a", "1")) != null && !told.getLast());
  }

  @Test
  void aCacheThatWorksThroughOldEventsIsStaleUntilItHasTheNewest() throws Exception {
    var cache = client.keySpace(name + "/", Codec.UTF8, Codec.UTF8).cache();
    cache.await(RecipeRules.TIMEOUT);
    var blocked = new CompletableFuture<Void>();
    List<PrefixCache.View<String, String>> views = new CopyOnWriteArrayList<>();
    cache.addListener((view, _) -> {
      views.add(view);
      if (!view.entries().isEmpty()) {
        blocked.join();
      }
    });
    for (int key = 0; key < 5; key++) {
      RecipeRules.get(direct.put(name + "/" + key, ""));
      RecipeRules.await(() -> !views.isEmpty() && !views.getLast().entries().isEmpty());
    }
    int early = views.size();
    time.jump(ATTEMPT.multipliedBy(2));
    assertThat(cache.view().isStale()).isTrue();
    blocked.complete(null);
    RecipeRules.await(() -> views.getLast().entries().size() == 5 && !views.getLast().isStale());
    assertThat(views.stream().skip(early).filter(view -> view.entries().size() < 5))
        .allMatch(PrefixCache.View::isStale);
  }

  @Test
  void anIdleClientTellsEachChangeOfItsConnectionOnce() {
    List<ConnectionState> states = new CopyOnWriteArrayList<>();
    var started = new AtomicInteger();
    var ended = new AtomicInteger();
    client.observe(_ -> {
      started.incrementAndGet();
      return _ -> ended.incrementAndGet();
    });
    Consumer<BooleanSupplier> betweenChecks =
        condition ->
            time.until(() -> {
              if (started.get() == ended.get()) {
                time.jump(KNOCK);
              }
              return condition.getAsBoolean();
            });
    var watch = client.watchConnection(states::add);
    time.get(watch.started());
    betweenChecks.accept(() -> ended.get() > 2 && !states.isEmpty());
    assertThat(states).containsExactly(new ConnectionState.Connected());
    proxy.cut();
    int before = ended.get();
    time.until(() -> {
      time.jump(KNOCK);
      return ended.get() > before + 3;
    });
    proxy.heal();
    betweenChecks.accept(() -> states.size() == 3);
    assertThat(states.getLast()).isEqualTo(new ConnectionState.Connected());
    assertThat(((ConnectionState.Disconnected) states.get(1)).cause())
        .hasMessageContaining(proxy.endpoint());
    client.close();
    assertThat(RecipeRules.failureOf(watch.ended())).isInstanceOf(ClientException.Closed.class);
  }
}
