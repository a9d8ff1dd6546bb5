package sampo.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static sampo.client.SampoClientTest.bytes;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.javadsl.Sink;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import sampo.api.ask.AskProtocol;
import sampo.etcd.KeyRange;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.v3lockpb.LockRequest;
import sampo.etcd.v3lockpb.LockResponse;
import sampo.etcd.v3lockpb.UnlockRequest;
import sampo.service.request.Caller;

/// Leases, sessions, locks and elections of a client, with a member on loopback whose leases end
/// only when the test revokes them.
@Timeout(120)
final class SessionTest {

  private static final Duration LONG = Application.TIMEOUT.multipliedBy(100);

  private final TinyCluster cluster = new TinyCluster();
  private final TinyMember member = cluster.start();
  private final ClientTime time = new ClientTime();
  private final ActorSystem<Void> application = time.start("remote");
  private final SampoClient client = SampoClient.create(application, member.address());

  @AfterEach
  void stop() {
    application.terminate();
    cluster.close();
  }

  private <T> T get(CompletionStage<T> stage) {
    return time.get(stage);
  }

  private Session session() {
    return get(client.openSession(LONG));
  }

  private long keysOf(String name) {
    var prefix = bytes(name + "/");
    var all =
        RangeRequest.newBuilder().setKey(prefix).setRangeEnd(KeyRange.endOfPrefix(prefix)).build();
    return get(client.get(all)).getCount();
  }

  @Test
  void aLeaseIsGrantedRenewedAndRevokedWithItsKeys() {
    var lease = get(client.grantLease(Duration.ofMillis(49_001)));
    assertThat(lease.getTTL()).isEqualTo(50);
    get(client.put(PutRequest.newBuilder().setKey(bytes("a")).setLease(lease.getID()).build()));
    assertThat(get(client.keepLeaseAlive(lease.getID())).getTTL()).isEqualTo(50);
    var left = get(client.leaseTimeToLive(lease.getID(), true));
    assertThat(left.getKeysList()).containsExactly(bytes("a"));
    get(client.revokeLease(lease.getID()));
    assertThat(get(client.get("a")).getKvsCount()).isZero();
    assertThat(get(client.keepLeaseAlive(lease.getID())).getTTL()).isZero();
    assertThat(get(client.leaseTimeToLive(lease.getID(), false)).getTTL()).isEqualTo(-1);
  }

  @Test
  void aLockGoesFromOneSessionToTheNextWithAHigherToken() {
    var first = get(session().lock("job", LONG));
    var second = session().lock("job", LONG).toCompletableFuture();
    Awaitility.await().until(() -> keysOf("job") == 2);
    assertThat(second).isNotDone();
    assertThat(first.isHeld()).isTrue();
    get(first.release());
    assertThat(first.isHeld()).isFalse();
    assertThat(get(second).fencingToken()).isGreaterThan(first.fencingToken());
  }

  @Test
  void theLockOfAnEndedSessionIsFree() {
    var owner = session();
    var lock = get(owner.lock("job", LONG));
    var next = session().lock("job", LONG);
    get(owner.close());
    assertThat(lock.isHeld()).isFalse();
    get(owner.ended());
    assertThat(get(next).isHeld()).isTrue();
    assertThatThrownBy(() -> get(owner.lock("job", LONG)))
        .hasCauseInstanceOf(ClientException.SessionEnded.class);
  }

  @Test
  void aSessionEndsWhenItsLeaseIsGone() {
    var session = get(client.openSession(Duration.ofHours(3)));
    get(client.revokeLease(session.lease()));
    time.jump(Duration.ofHours(1));
    get(session.ended());
    assertThat(session.isAlive()).isFalse();
  }

  @Test
  void aWaitThatTimesOutOrIsCancelledLeavesTheQueue() {
    var first = get(session().lock("job", LONG));
    var impatient = session();
    assertThatThrownBy(() -> get(impatient.lock("job", Duration.ofMillis(100))))
        .hasCauseInstanceOf(ClientException.NotFree.class);
    Awaitility.await().until(() -> keysOf("job") == 1);
    var cancelled = session().lock("job", LONG).toCompletableFuture();
    Awaitility.await().until(() -> keysOf("job") == 2);
    cancelled.cancel(false);
    Awaitility.await().until(() -> keysOf("job") == 1);
    get(first.release());
    assertThat(get(impatient.lock("job", LONG)).isHeld()).isTrue();
  }

  @Test
  void aSessionCannotHaveALockTwice() {
    var session = session();
    var lock = get(session.lock("job", LONG));
    assertThatThrownBy(() -> get(session.lock("job", LONG)))
        .hasCauseInstanceOf(ClientException.AlreadyInQueue.class);
    get(lock.release());
    get(session.lock("job", LONG));
  }

  /// The first transaction of each step is lost, so its outcome is unknown to the client.
  @Test
  void lostMessagesNeitherBlockNorDoubleALock() {
    var session = session();
    var lost = new AtomicBoolean();
    member.guard = ask -> ask.kind() != AskProtocol.Kind.TXN || lost.getAndSet(true);
    var locked = session.lock("job", LONG);
    time.until(lost::get);
    time.jump(Application.ATTEMPT);
    var lock = get(locked);
    lost.set(false);
    var released = lock.release();
    time.until(lost::get);
    time.jump(Application.ATTEMPT);
    get(released);
    assertThat(keysOf("job")).isZero();
  }

  @Test
  void aLockThatNoMemberGrantsIsNotReportedAsTakenAndLeavesNoKey() {
    var session = session();
    member.guard =
        ask -> {
          if (ask.kind() == AskProtocol.Kind.TXN) {
            member.serveWithoutAnswer(ask);
          }
          return ask.kind() != AskProtocol.Kind.TXN;
        };
    var tried = session.tryLock("job");
    var timed = session.lock("other", Duration.ZERO);
    time.until(() -> member.count(AskProtocol.Kind.TXN) == 2);
    time.jump(Application.TIMEOUT);
    assertThat(RecipeRules.failureOf(tried))
        .isInstanceOf(ClientException.class)
        .isNotInstanceOf(ClientException.NotFree.class);
    assertThat(RecipeRules.failureOf(timed))
        .isInstanceOf(ClientException.NotFree.class)
        .hasMessageContaining("no member could grant it")
        .hasCauseInstanceOf(ClientException.class);
    member.guard = _ -> true;
    time.getAfterTimeouts(CompletableFuture.runAsync(() -> awaitLeft(session)));
    assertThat(keysOf("job") + keysOf("other")).isZero();
  }

  @Test
  void aSessionThatNobodyWaitsForAnyMoreIsClosed() {
    var cancelled = new CompletableFuture<Void>();
    member.guard = _ -> cancelled.thenApply(_ -> true).join();
    assertThat(client.openSession(LONG).toCompletableFuture().cancel(false)).isTrue();
    cancelled.complete(null);
    time.until(() -> member.count(AskProtocol.Kind.LEASE_REVOKE) > 0);
  }

  @Test
  void clientsOfTheLockServiceShareTheLock() {
    var caller = Caller.inside(Runnable::run);
    var locks = member.services().locks();
    var request = LockRequest.newBuilder().setName(bytes("job")).setLease(session().lease());
    var other = get(locks.lock(request.build(), caller));
    var lock = session().lock("job", LONG).toCompletableFuture();
    Awaitility.await().until(() -> keysOf("job") == 2);
    assertThat(lock).isNotDone();
    get(locks.unlock(UnlockRequest.newBuilder().setKey(other.getKey()).build(), caller));
    assertThat(get(lock).isHeld()).isTrue();
  }

  @Test
  void aCallerThatGivesUpLeavesTheKeyOfTheLockService() {
    var owner = get(session().lock("job", LONG));
    var session = session();
    var other = lockByService(session);
    Awaitility.await().until(() -> keysOf("job") == 2);
    assertThatThrownBy(() -> get(session.lock("job", Duration.ofMillis(50))))
        .hasMessageContaining("not free");
    awaitLeft(session);
    assertThat(keysOf("job")).isEqualTo(2);
    get(owner.release());
    assertThat(get(other).getKey().toStringUtf8()).endsWith(Long.toHexString(session.lease()));
  }

  @Test
  void anAbandonedCallOfTheLockServiceDoesNotEndTheWaitOfItsSession() {
    var owner = get(session().lock("job", LONG));
    var session = session();
    var other = lockByService(session);
    Awaitility.await().until(() -> keysOf("job") == 2);
    var hasEntered = new AtomicBoolean();
    member.guard =
        ask -> {
          hasEntered.compareAndSet(false, ask.kind() == AskProtocol.Kind.WATCH);
          return true;
        };
    var lock = session.lock("job", LONG);
    Awaitility.await().untilTrue(hasEntered);
    other.cancel(false);
    Awaitility.await().until(() -> keysOf("job") == 1);
    get(owner.release());
    assertThat(get(lock).isHeld()).isTrue();
    assertThat(keysOf("job")).isOne();
  }

  private CompletableFuture<LockResponse> lockByService(Session session) {
    var request = LockRequest.newBuilder().setName(bytes("job")).setLease(session.lease());
    return member.services().locks().lock(request.build(), Caller.inside(Runnable::run));
  }

  private static void awaitLeft(Session session) {
    Awaitility.await().until(() -> session.queues().all().findAny().isEmpty());
  }

  @Test
  void observersSeeEachLeaderAndItsLatestValue() {
    var leaders =
        client
            .observeLeader("boss")
            .map(leader -> leader.getValue().toStringUtf8())
            .runWith(Sink.queue(1), application);
    var first = get(session().campaign("boss", bytes("one"), LONG));
    var second = session().campaign("boss", bytes("two"), LONG);
    assertThat(get(leaders.pull())).contains("one");
    get(first.proclaim(bytes("still one")));
    assertThat(get(leaders.pull())).contains("still one");
    get(first.resign());
    assertThat(get(leaders.pull())).contains("two");
    assertThat(get(second).fencingToken()).isGreaterThan(first.fencingToken());
    assertThatThrownBy(() -> get(first.proclaim(ByteString.EMPTY)))
        .hasMessageContaining("not leader");
  }
}
