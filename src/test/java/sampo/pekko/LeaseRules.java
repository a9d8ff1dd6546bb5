package sampo.pekko;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.coordination.lease.LeaseException;
import org.apache.pekko.coordination.lease.LeaseSettings;
import org.apache.pekko.coordination.lease.LeaseTimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sampo.client.ClientSettings;
import sampo.client.ClientTime;
import sampo.client.SampoClient;
import sampo.etcd.etcdserverpb.PutRequest;

/// The tests of the lease of Pekko Coordination, for any cluster.
@Timeout(120)
abstract class LeaseRules {

  private final ClientTime time = new ClientTime();
  private final ActorSystem<Void> application = time.start("remote");
  private final List<Optional<Throwable>> losses = new CopyOnWriteArrayList<>();

  /// The name of the lease, which differs from test to test.
  private String name = "";

  /// All leases of a test share their sessions, as those of an actor system do.
  private final LeaseSessions sessions = new LeaseSessions(application);

  private SampoClient client;

  /// Settings for the cluster under test.
  abstract ClientSettings settings(ClientSettings defaults);

  /// Lets the members answer no more.
  abstract void silenceMembers();

  @BeforeEach
  void connect(TestInfo test) {
    name = test.getTestMethod().orElseThrow().getName() + test.getDisplayName().hashCode();
    client =
        SampoClient.create(
            application, settings(ClientSettings.of(application.settings().config())));
  }

  @AfterEach
  void stop() {
    application.terminate();
  }

  SampoLease lease(String owner) {
    return lease(owner, "60 s");
  }

  private SampoLease lease(String owner, String timeout) {
    return lease(name, owner, timeout);
  }

  private SampoLease lease(String name, String owner, String timeout) {
    var config =
        ConfigFactory.parseString("heartbeat-timeout = 2 h, lease-operation-timeout = " + timeout)
            .withFallback(
                application.settings().config().getConfig("pekko.coordination.lease.sampo"))
            .withFallback(application.settings().config().getConfig("pekko.coordination.lease"));
    return new SampoLease(
        LeaseSettings.apply(config, name, owner), client, application, sessions, Optional.empty());
  }

  <T> T get(CompletionStage<T> stage) {
    return time.get(stage);
  }

  private Consumer<Optional<Throwable>> noteLoss() {
    return losses::add;
  }

  @Test
  void oneOwnerHoldsALeaseAtATime() {
    var one = lease("one");
    var two = lease("two");

    assertThat(get(one.acquire())).isTrue();
    assertThat(get(one.acquire())).isTrue();
    assertThat(get(two.acquire())).isFalse();
    assertThat(one.checkLease()).isTrue();
    assertThat(two.checkLease()).isFalse();

    assertThat(get(one.release())).isTrue();
    assertThat(one.checkLease()).isFalse();
    assertThat(get(two.acquire())).isTrue();
  }

  @Test
  void anOwnerIsToldOnceThatItsLeaseIsLost() {
    var lease = lease("one");
    assertThat(get(lease.acquire(noteLoss()))).isTrue();
    assertThat(losses).isEmpty();

    get(client.delete("pekko/leases/" + name));

    await().until(() -> !lease.checkLease());
    await().untilAsserted(() -> assertThat(losses).containsExactly(Optional.empty()));
    assertThat(get(lease("two").acquire())).isTrue();
    assertThat(losses).hasSize(1);
  }

  /// `LeaseProvider` gives an actor and its successors the same object.
  @Test
  void eachCallerOfAnOwnerIsToldOfTheLossOnce() {
    var told = new CopyOnWriteArrayList<String>();
    Consumer<Optional<Throwable>> twice = _ -> told.add("twice");
    var lease = lease("one");
    get(lease.acquire(_ -> told.add("released")));
    get(lease.release());
    var first = lease.acquire(_ -> told.add("first"));
    var beside = lease.acquire(_ -> told.add("beside"));
    assertThat(List.of(first, beside)).map(this::get).containsOnly(true);
    get(lease.acquire(twice));
    get(lease.acquire(twice));
    get(lease.acquire(_ -> Integer.parseInt("a callback that fails")));
    get(lease.acquire(_ -> told.add("latest")));
    get(lease.acquire());

    get(client.delete("pekko/leases/" + name));

    await().until(() -> told.size() >= 4);
    assertThat(told).containsExactlyInAnyOrder("first", "beside", "twice", "latest");
  }

  @Test
  void ofVeryManyCallbacksTheFirstAndTheLatestAreKept() {
    var told = new CopyOnWriteArrayList<Integer>();
    var lease = lease("one");
    IntStream.range(0, 3000).forEach(call -> get(lease.acquire(_ -> told.add(call))));

    get(client.delete("pekko/leases/" + name));

    await().until(() -> told.size() >= 1000);
    assertThat(told).hasSize(1000).contains(0, 2001, 2999);
  }

  /// Times an attempt out while the response to its write is held back.
  ///
  /// @return lets that response arrive
  private CompletableFuture<Void> timeOutAfterTheWrite(SampoLease lease, AtomicInteger writes) {
    var written = new CompletableFuture<Void>();
    var arrives = new CompletableFuture<Void>();
    client.observe(operation ->
        _ -> {
          if (operation.equals("TXN") && writes.incrementAndGet() == 1) {
            written.complete(null);
            arrives.join();
          }
        });
    var late = lease.acquire(noteLoss());
    get(written);
    time.jump(Duration.ofSeconds(61));
    assertThatThrownBy(() -> get(late)).hasCauseInstanceOf(LeaseTimeoutException.class);
    assertThat(lease.checkLease()).isFalse();
    return arrives;
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aLeaseThatIsAcquiredTooLateServesTheRetry(boolean retriesBeforeTheResponse) {
    var lease = lease("one");
    var writes = new AtomicInteger();
    var arrives = timeOutAfterTheWrite(lease, writes);
    var retryIsTold = new CompletableFuture<Void>();
    if (!retriesBeforeTheResponse) {
      arrives.complete(null);
      assertThat(get(lease("two").acquire())).isFalse();
    }

    var retry = lease.acquire(_ -> retryIsTold.complete(null));
    arrives.complete(null);

    assertThat(get(retry)).isTrue();
    time.jump(Duration.ofMinutes(2));
    assertThat(get(client.get("pekko/leases/" + name)).getKvs(0).getVersion()).isOne();
    assertThat(lease.checkLease()).isTrue();
    assertThat(writes).hasValue(1);
    get(client.delete("pekko/leases/" + name));
    // The jump has timed the watch out, which then waits before it asks again.
    await()
        .until(() -> {
          time.jump(Duration.ofSeconds(10));
          return retryIsTold.isDone();
        });
    assertThat(losses).isEmpty();
  }

  @Test
  void aLeaseThatIsAcquiredTooLateIsGivenBackWithoutARetry() {
    var lease = lease("one");
    timeOutAfterTheWrite(lease, new AtomicInteger()).complete(null);

    await()
        .until(() -> {
          assertThat(lease.checkLease()).isFalse();
          time.jump(Duration.ofSeconds(10));
          return get(client.get("pekko/leases/" + name)).getKvsCount() == 0;
        });
  }

  @Test
  void leasesThatShareASessionAreLostAndReleasedOneByOne() {
    var leases = Stream.of("a", "b", "c").map(last -> lease(name + last, "one", "60 s")).toList();
    leases.forEach(lease -> assertThat(get(lease.acquire(noteLoss()))).isTrue());
    long session = get(client.get("pekko/leases/" + name + "a")).getKvs(0).getLease();
    assertThat(get(client.leaseTimeToLive(session, true)).getKeysCount()).isEqualTo(3);

    get(client.put("pekko/leases/" + name + "a", "somebody"));
    get(leases.get(1).release());

    await().untilAsserted(() -> assertThat(losses).containsExactly(Optional.empty()));
    assertThat(leases).map(SampoLease::checkLease).containsExactly(false, false, true);
    assertThat(get(client.leaseTimeToLive(session, true)).getKeysCount()).isEqualTo(1);
    get(leases.get(2).release());
    assertThat(get(client.leaseTimeToLive(session, false)).getTTL()).isEqualTo(-1);
  }

  /// Such a key is left by a put whose response was lost, or that arrives late. The session of
  /// another lease would keep it for good.
  @Test
  void aKeyOfTheSessionWithoutAnOwnerIsDeleted() {
    var kept = lease("one");
    get(kept.acquire());
    var pair = get(client.get("pekko/leases/" + name)).getKvs(0);
    var orphan = ByteString.copyFromUtf8("pekko/leases/" + name + "-late");

    get(client.put(PutRequest.newBuilder().setKey(orphan).setLease(pair.getLease()).build()));

    await().until(() -> get(client.get(orphan)).getKvsCount() == 0);
    assertThat(kept.checkLease()).isTrue();
  }

  @Test
  void aNodeThatEndsKeepsItsLeaseUntilTheOwnerHasStoppedAndThenTakesNone() {
    var told = new CompletableFuture<Void>();
    var stopped = new CompletableFuture<Void>();
    var lease = lease("one");
    get(
        lease.acquire(_ -> {
          told.complete(null);
          stopped.join();
        }));

    var closed = sessions.close();
    get(told);
    assertThat(get(client.get("pekko/leases/" + name)).getKvsCount()).isOne();
    assertThat(closed).isNotDone();
    stopped.complete(null);
    get(closed);

    assertThatThrownBy(() -> get(lease.acquire())).hasCauseInstanceOf(LeaseException.class);
    assertThat(get(client.get("pekko/leases/" + name)).getKvsCount()).isZero();
  }

  @Test
  void anOwnerThatReleasesItsLeaseIsNotToldOfALoss() {
    var lease = lease("one");
    get(lease.acquire(noteLoss()));
    get(lease.release());
    get(lease("two").acquire());

    assertThat(losses).isEmpty();
  }

  /// Otherwise nobody else could have it until the process ends.
  @Test
  void aLeaseThatIsReleasedWhileItIsAcquiredIsFree() {
    var lease = lease("one");
    // The first response reaches the lease only after the release has begun.
    var releasing = new CompletableFuture<Void>();
    client.observe(_ -> _ -> releasing.join());
    var acquired = lease.acquire(noteLoss());
    var released = lease.release();
    releasing.complete(null);
    assertThat(get(released)).isTrue();
    assertThat(get(acquired)).isFalse();
    assertThat(lease.checkLease()).isFalse();
    assertThat(get(lease("two").acquire())).isTrue();
    assertThat(losses).isEmpty();
  }

  /// The earlier process may still run, cut off from the others.
  @Test
  void anOwnerThatRestartsWaitsForTheEndOfItsEarlierProcess() {
    var before = lease("one");
    get(before.acquire());
    var after = lease("one");

    assertThat(get(after.acquire())).isFalse();
    assertThat(before.checkLease()).isTrue();
    get(before.release());
    assertThat(get(after.acquire())).isTrue();
  }

  @Test
  void aLeaseWithoutAnAnswerIsNeitherHeldNorRefused() {
    get(client.get("a"));
    silenceMembers();
    var acquired = lease("one", "1 h").acquire();
    time.jump(Duration.ofHours(1));

    assertThatThrownBy(() -> get(acquired)).hasCauseInstanceOf(LeaseException.class);
  }
}
