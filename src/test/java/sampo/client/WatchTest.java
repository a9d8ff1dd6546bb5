package sampo.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static sampo.client.SampoClientTest.bytes;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.SinkQueueWithCancel;
import org.apache.pekko.stream.javadsl.Source;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import sampo.api.ask.AskProtocol;
import sampo.api.ask.WatchPoll;
import sampo.etcd.KeyRange;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.etcd.etcdserverpb.WatchCreateRequest;
import sampo.etcd.mvccpb.Event;
import sampo.etcd.mvccpb.KeyValue;
import sampo.service.request.Caller;

/// Watches of members that share a store, over real remoting.
@Timeout(120)
final class WatchTest {

  private final TinyCluster cluster = new TinyCluster();
  private final ClientTime time = new ClientTime();
  private final ActorSystem<Void> application = time.start("remote");
  private final TinyMember member = cluster.start();
  private final SampoClient client = SampoClient.create(application, member.address());

  @AfterEach
  void stop() {
    application.terminate();
    cluster.close();
  }

  private <T> T get(CompletionStage<T> stage) {
    return time.get(stage);
  }

  private void put(TinyMember member, String key, int size) {
    var put =
        PutRequest.newBuilder()
            .setKey(bytes(key))
            .setValue(ByteString.copyFrom(new byte[size]))
            .build();
    get(member.services().kv().put(put, Caller.inside(Runnable::run)));
  }

  private SinkQueueWithCancel<WatchUpdate> run(Source<WatchUpdate, NotUsed> source) {
    return source.runWith(Sink.queue(1), application);
  }

  private WatchUpdate next(SinkQueueWithCancel<WatchUpdate> updates) {
    return get(updates.pull()).orElseThrow();
  }

  /// The next update of a watch without events.
  private WatchUpdate afterPoll(SinkQueueWithCancel<WatchUpdate> updates) {
    return time.get(updates.pull(), cluster::endPolls).orElseThrow();
  }

  /// The next news from a member that has restarted.
  private WatchUpdate afterRestart(SinkQueueWithCancel<WatchUpdate> updates) {
    WatchUpdate update;
    do {
      update = time.getAfterTimeouts(updates.pull()).orElseThrow();
    } while (update instanceof WatchUpdate.Progress || update instanceof WatchUpdate.Interrupted);
    return update;
  }

  /// The next update that tells more than that there are no changes.
  private WatchUpdate news(SinkQueueWithCancel<WatchUpdate> updates) {
    WatchUpdate update;
    do {
      update = next(updates);
    } while (update instanceof WatchUpdate.Progress);
    return update;
  }

  private static List<String> keys(List<KeyValue> pairs) {
    return pairs.stream().map(pair -> pair.getKey().toStringUtf8()).toList();
  }

  private List<Event> take(SinkQueueWithCancel<WatchUpdate> updates, int count) {
    List<Event> events = new ArrayList<>();
    while (events.size() < count) {
      events.addAll(((WatchUpdate.Events) news(updates)).events());
    }
    return events;
  }

  private static WatchCreateRequest.Builder all(long start) {
    return WatchCreateRequest.newBuilder()
        .setKey(KeyRange.ZERO_BYTE)
        .setRangeEnd(KeyRange.ZERO_BYTE)
        .setStartRevision(start);
  }

  private void putTogether(int count, int size) {
    var txn = TxnRequest.newBuilder();
    for (int i = 0; i < count; i++) {
      var put =
          PutRequest.newBuilder()
              .setKey(bytes("k%03d".formatted(i)))
              .setValue(ByteString.copyFrom(new byte[size]));
      txn.addSuccess(RequestOp.newBuilder().setRequestPut(put));
    }
    get(member.services().kv().txn(txn.build(), Caller.inside(Runnable::run)));
  }

  @Test
  void changesAfterTheStartAreDelivered() {
    get(client.put("a", "before"));
    var updates = run(client.watch("a"));
    assertThat(next(updates)).isEqualTo(new WatchUpdate.Progress(2));
    get(client.put("b", "another key"));
    get(client.put("a", "after"));
    get(client.delete("a"));
    var events = take(updates, 2);
    assertThat(events.getFirst().getKv().getValue()).isEqualTo(bytes("after"));
    assertThat(events.getLast().getType()).isEqualTo(Event.EventType.DELETE);
  }

  @Test
  void filtersPreviousPairsAndTheStartRevisionAreThoseOfEtcd() {
    get(client.put("a", "1"));
    get(client.put("a", "2"));
    get(client.delete("a"));
    var request = all(3).setPrevKv(true).addFilters(WatchCreateRequest.FilterType.NODELETE);
    get(client.put("a", "3"));
    var events = take(run(client.watch(request.build())), 2);
    assertThat(events.getFirst().getPrevKv().getValue()).isEqualTo(bytes("1"));
    assertThat(events.getLast().getKv().getModRevision()).isEqualTo(5);
  }

  @Test
  void aWatchWithoutChangesReportsProgress() {
    var updates = run(client.watch("a"));
    next(updates);
    get(client.put("b", "1"));
    Awaitility.await().until(() -> afterPoll(updates).equals(new WatchUpdate.Progress(2)));
  }

  /// Remoting drops messages above its frame size, which is 256 KiB in this application.
  @Test
  void aTransactionLargerThanAFrameArrivesInParts() {
    putTogether(100, 10_000);
    get(client.put("z", "1"));
    var updates = run(client.watch(all(2).build()));
    var first = (WatchUpdate.Events) news(updates);
    assertThat(first.revision()).isEqualTo(1);
    List<Event> events = new ArrayList<>(first.events());
    events.addAll(take(updates, 101 - events.size()));
    assertThat(events).hasSize(101).doesNotHaveDuplicates();
    assertThat(events.getLast().getKv().getKey()).isEqualTo(bytes("z"));
  }

  @Test
  void anEventLargerThanAFrameArrives() {
    put(member, "a", 300_000);
    var updates = run(client.watch(all(2).build()));
    assertThat(take(updates, 1).getFirst().getKv().getValue().size()).isEqualTo(300_000);
  }

  @Test
  void aConsumerThatDoesNotReadCostsTheMemberNothing() {
    var updates = run(client.watch(all(2).build()));
    for (int i = 0; i < 50; i++) {
      get(client.put("a", "" + i));
    }
    Awaitility.await()
        .until(() -> {
          boolean isIdle = cluster.hub.streams() == 0;
          cluster.endPolls();
          return isIdle;
        });
    long polls = member.count(AskProtocol.Kind.WATCH);
    get(client.put("a", "50"));
    assertThat(cluster.hub.streams()).isZero();
    assertThat(member.count(AskProtocol.Kind.WATCH)).isEqualTo(polls).isLessThan(50);
    assertThat(take(updates, 51))
        .extracting(event -> event.getKv().getModRevision())
        .isSorted()
        .doesNotHaveDuplicates();
  }

  @Test
  void aCompactionOfMissedChangesIsToldAndAFreshListFollows() {
    putTogether(100, 1);
    get(client.put("k000", "2"));
    get(client.delete("k001"));
    get(client.compact(4));
    var updates = run(client.watch(all(2).build()));
    assertThat(next(updates)).isEqualTo(new WatchUpdate.Compacted(2));
    List<String> present = new ArrayList<>();
    WatchUpdate.Listed page;
    do {
      page = (WatchUpdate.Listed) next(updates);
      assertThat(page.revision()).isEqualTo(4);
      present.addAll(keys(page.pairs()));
    } while (!page.isLast());
    assertThat(present).hasSize(99).isSorted().doesNotHaveDuplicates();
    get(client.put("new", "1"));
    assertThat(take(updates, 1).getFirst().getKv().getModRevision()).isEqualTo(5);
  }

  @Test
  void aListContinuesWithTheChangesAfterIt() {
    get(client.put("a/1", "1"));
    get(client.put("b", "1"));
    var updates = run(client.listAndWatch("a/"));
    var list = (WatchUpdate.Listed) next(updates);
    assertThat(keys(list.pairs())).containsExactly("a/1");
    assertThat(list.isLast()).isTrue();
    get(client.put("a/2", "1"));
    assertThat(take(updates, 1).getFirst().getKv().getKey()).isEqualTo(bytes("a/2"));
  }

  @Test
  void pagesLargerThanAFrameArrive() {
    for (int i = 0; i < 10; i++) {
      get(client.put("a/" + i, "x".repeat(100_000)));
    }
    var updates = run(client.listAndWatch("a/"));
    List<String> present = new ArrayList<>();
    WatchUpdate.Listed page;
    do {
      page = (WatchUpdate.Listed) next(updates);
      present.addAll(keys(page.pairs()));
    } while (!page.isLast());
    assertThat(present).hasSize(10).isSorted().doesNotHaveDuplicates();
  }

  @Test
  void anotherMemberContinuesAWatch() {
    var second = cluster.start();
    time.connect(client);
    var updates = run(client.watch(all(2).build()));
    get(client.put("a", "1"));
    take(updates, 1);
    member.close();
    cluster.elect(second.id);
    put(second, "a", 1);
    time.jump(Application.ATTEMPT);
    assertThat(take(updates, 1).getFirst().getKv().getModRevision()).isEqualTo(3);
  }

  @Test
  void aWatchListsAgainWhenTheClusterHasALowerRevisionThanItHasSeen() {
    for (int i = 0; i < 3; i++) {
      put(member, "a/lost", 1);
    }
    var updates = run(client.listAndWatch("a/"));
    assertThat(next(updates)).isInstanceOf(WatchUpdate.Listed.class);
    int port = member.port();
    member.close();
    try (var restored = new TinyCluster()) {
      var fresh = PutRequest.newBuilder().setKey(bytes("a/new")).build();
      get(restored.member(member.id).kv().put(fresh));
      restored.members.add(new TinyMember(restored, member.id, TinyMember.config("remote", port)));
      assertThat(afterRestart(updates)).isEqualTo(new WatchUpdate.Compacted(1));
      var listed = (WatchUpdate.Listed) afterRestart(updates);
      assertThat(keys(listed.pairs())).containsExactly("a/new");
    }
  }

  @Test
  void aWatchWithoutMembersSaysSoAndGoesOnLater() {
    var updates = run(client.watch(all(2).build()));
    assertThat(afterPoll(updates)).isInstanceOf(WatchUpdate.Progress.class);
    cluster.loseLeader();
    long polls = member.count(AskProtocol.Kind.WATCH);
    cluster.endPolls();
    // The second poll shows that the client has received the rejection of the first one.
    time.until(() -> member.count(AskProtocol.Kind.WATCH) >= polls + 2);
    time.jump(Application.ATTEMPT.multipliedBy(3));
    assertThat(news(updates))
        .isInstanceOfSatisfying(
            WatchUpdate.Interrupted.class,
            interrupted -> assertThat(interrupted.cause()).hasMessageContaining("no leader"));
    cluster.elect(1);
    get(client.put("a", "1"));
    time.jump(WatchPoll.MAX_WAIT);
    assertThat(take(updates, 1)).hasSize(1);
  }

  @Test
  void closingTheClientEndsItsWatches() {
    var updates = run(client.watch("a"));
    next(updates);
    client.close();
    assertThatThrownBy(
            () -> {
              while (true) {
                next(updates);
              }
            })
        .cause()
        .isInstanceOf(ClientException.Closed.class);
  }
}
