package sampo.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static sampo.client.SampoClientTest.bytes;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.SinkQueueWithCancel;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import sampo.etcd.EtcdError;
import sampo.etcd.etcdserverpb.WatchCreateRequest;
import sampo.etcd.mvccpb.Event;

/// The tests of [SampoClient] over gRPC, without remoting, for any cluster.
@Timeout(120)
abstract class GrpcClientRules {

  static final Duration LONG = Duration.ofSeconds(50);

  ActorSystem<Void> application;

  /// A prefix of the keys of one test.
  private String prefix = "";

  private SampoClient client;

  /// The endpoints of the cluster under test.
  abstract List<String> endpoints();

  ActorSystem<Void> startApplication() {
    return Application.start("local");
  }

  /// The time to live of a session whose renewal the test awaits.
  Duration timeToLive() {
    return Duration.ofSeconds(2);
  }

  /// Lets the time of the client pass, unless it is the real one.
  void pass(Duration duration) {}

  /// Awaits a result that follows a timer of the client.
  <T> T getLater(CompletionStage<T> stage) {
    return get(stage);
  }

  ClientSettings settings() {
    return settings(endpoints());
  }

  ClientSettings settings(List<String> endpoints) {
    return ClientSettings.of(application.settings().config())
        .withEndpoints(new ClientSettings.Endpoints(endpoints, null, null, null));
  }

  @BeforeEach
  void connect(TestInfo test) {
    prefix = test.getTestMethod().orElseThrow().getName() + "/";
    application = startApplication();
    client = SampoClient.create(application, settings());
  }

  @AfterEach
  void disconnect() {
    application.terminate();
    application.getWhenTerminated().toCompletableFuture().join();
  }

  <T> T get(CompletionStage<T> stage) {
    return stage.toCompletableFuture().orTimeout(60, TimeUnit.SECONDS).join();
  }

  private long put(String key, String value) {
    return get(client.put(prefix + key, value)).getHeader().getRevision();
  }

  WatchUpdate news(SinkQueueWithCancel<WatchUpdate> updates) {
    WatchUpdate update;
    do {
      update = get(updates.pull()).orElseThrow();
    } while (update instanceof WatchUpdate.Progress || update instanceof WatchUpdate.Interrupted);
    return update;
  }

  List<Event> take(SinkQueueWithCancel<WatchUpdate> updates, int count) {
    List<Event> events = new ArrayList<>();
    while (events.size() < count) {
      events.addAll(((WatchUpdate.Events) news(updates)).events());
    }
    return events;
  }

  static WatchCreateRequest from(String key, long revision) {
    return WatchCreateRequest.newBuilder().setKey(bytes(key)).setStartRevision(revision).build();
  }

  @Test
  void requestsAndErrorsAreThoseOfEtcd() {
    long revision = put("a", "1");
    var found = get(client.get(prefix + "a"));
    assertThat(found.getKvs(0).getModRevision()).isEqualTo(revision);
    assertThat(get(client.members()).getMembersCount()).isPositive();
    assertThat(get(client.status()).getLeader()).isNotZero();
    assertThatThrownBy(() -> get(client.compact(revision + 1000)))
        .hasCause(EtcdError.FUTURE_REVISION.exception());
    assertThat(get(client.delete(prefix + "a")).getDeleted()).isEqualTo(1);
  }

  @Test
  void aWatchDeliversEachChangeOnce() {
    long first = put("a", "0");
    var all = from(prefix + "a", first).toBuilder().setPrevKv(true);
    for (int i = 1; i < 20; i++) {
      put("a", "" + i);
    }
    var updates = client.watch(all.build()).runWith(Sink.queue(1), application);
    assertThat(take(updates, 20))
        .extracting(event -> event.getKv().getValue().toStringUtf8())
        .startsWith("0", "1", "2")
        .endsWith("18", "19")
        .doesNotHaveDuplicates();
    put("a", "20");
    var last = take(updates, 1).getFirst();
    assertThat(last.getPrevKv().getValue()).isEqualTo(bytes("19"));
  }

  @Test
  void aWatchGoesOnAfterTheTimeWithoutChanges() {
    var updates = client.watch(prefix + "a").runWith(Sink.queue(1), application);
    for (int i = 0; i < 3; i++) {
      assertThat(getLater(updates.pull()).orElseThrow()).isInstanceOf(WatchUpdate.Progress.class);
    }
    put("a", "1");
    assertThat(take(updates, 1)).hasSize(1);
  }

  @Test
  void aCompactionOfMissedChangesIsToldAndAFreshListFollows() {
    long first = put("a", "1");
    get(client.compact(put("a", "2")));
    var updates = client.watch(from(prefix + "a", first)).runWith(Sink.queue(1), application);
    assertThat(news(updates)).isEqualTo(new WatchUpdate.Compacted(first));
    assertThat(((WatchUpdate.Listed) news(updates)).pairs())
        .singleElement()
        .satisfies(pair -> assertThat(pair.getValue()).isEqualTo(bytes("2")));
    put("a", "3");
    assertThat(take(updates, 1).getFirst().getKv().getValue()).isEqualTo(bytes("3"));
  }

  @Test
  void aLockGoesFromOneSessionToTheNext() {
    var first = get(client.openSession(LONG));
    var held = get(first.lock(prefix + "job", LONG));
    var next = get(client.openSession(LONG));
    var waiting = next.lock(prefix + "job", LONG);
    assertThat(held.isHeld()).isTrue();
    get(first.close());
    assertThat(get(waiting).fencingToken()).isGreaterThan(held.fencingToken());
    get(next.close());
  }

  @Test
  void aSessionIsRenewedAndEndsWithItsLease() {
    var session = get(client.openSession(timeToLive()));
    var granted = end(session);
    pass(timeToLive().dividedBy(3));
    Awaitility.await()
        .until(() ->
            end(session) > granted + TimeUnit.MILLISECONDS.toNanos(500) || !session.isAlive());
    assertThat(session.isAlive()).isTrue();
    get(client.revokeLease(session.lease()));
    getLater(session.ended());
    assertThat(session.isAlive()).isFalse();
  }

  /// The time at which a session ends if it is not renewed, by the client's monotonic clock.
  private long end(Session session) {
    return client.inner().nanoTime() + session.remaining().toNanos();
  }
}
