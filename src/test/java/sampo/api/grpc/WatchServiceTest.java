package sampo.api.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static sampo.state.watch.Requests.cancel;
import static sampo.state.watch.Requests.progress;
import static sampo.state.watch.Requests.watch;
import static sampo.state.watch.Requests.watchAll;
import static sampo.state.watch.Requests.watchFrom;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import sampo.etcd.etcdserverpb.CompactionRequest;
import sampo.etcd.etcdserverpb.KVGrpc;
import sampo.etcd.etcdserverpb.KVGrpc.KVBlockingStub;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.PutResponse;
import sampo.etcd.etcdserverpb.WatchGrpc;
import sampo.etcd.etcdserverpb.WatchRequest;
import sampo.etcd.etcdserverpb.WatchResponse;
import sampo.fixture.JvmCluster;
import sampo.service.Watches;

/// The Watch service over a real socket.
final class WatchServiceTest {

  private final ClientPort port = new ClientPort();
  private final KVBlockingStub kv = KVGrpc.newBlockingStub(port.channel());

  @AfterEach
  void close() {
    port.close();
  }

  private ClientStream<WatchRequest, WatchResponse> open() {
    return ClientStream.of(port.channel(), WatchGrpc.getWatchMethod());
  }

  private PutResponse put(String key, String value) {
    return kv.put(
        PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(key))
            .setValue(ByteString.copyFromUtf8(value))
            .build());
  }

  @Test
  void eventsHaveTheHeaderOfTheMember() {
    var stream = open();
    stream.send(watch("a"));
    assertThat(stream.next().getCreated()).isTrue();
    put("a", "1");
    var response = stream.next();
    assertThat(response.getHeader().getMemberId()).isEqualTo(JvmCluster.FIRST.value());
    assertThat(response.getHeader().getClusterId()).isEqualTo(JvmCluster.ID);
    assertThat(response.getHeader().getRevision()).isEqualTo(2);
    assertThat(response.getEvents(0).getKv().getValue().toStringUtf8()).isEqualTo("1");
  }

  @Test
  void aHalfClosedStreamStillDeliversEvents() {
    var stream = open();
    stream.send(watch("a"));
    assertThat(stream.next().getCreated()).isTrue();
    stream.halfClose();
    put("a", "1");
    assertThat(stream.next().getEventsCount()).isEqualTo(1);
  }

  @Test
  void watchersEndByCancellationAndWithTheirStream() {
    var stream = open();
    stream.send(watch("a"));
    stream.send(watch("a"));
    assertThat(stream.next().getWatchId()).isEqualTo(0);
    assertThat(stream.next().getWatchId()).isEqualTo(1);
    stream.send(cancel(0));
    assertThat(stream.next().getCanceled()).isTrue();
    put("a", "1");
    assertThat(stream.next().getWatchId()).isEqualTo(1);
    assertThat(port.scrape())
        .contains("etcd_debugging_mvcc_watch_stream_total 1")
        .contains("etcd_debugging_mvcc_watcher_total 1")
        .contains("etcd_debugging_mvcc_slow_watcher_total 0")
        .contains("etcd_debugging_mvcc_pending_events_total 0")
        .contains("etcd_debugging_mvcc_events_total 1");
    stream.cancel();
    await()
        .untilAsserted(
            () -> assertThat(port.scrape()).contains("etcd_debugging_mvcc_watcher_total 0"));
  }

  @Test
  void aProgressResponseFollowsAllAcknowledgedWrites() {
    var stream = open();
    stream.send(watchAll(all -> all));
    assertThat(stream.next().getCreated()).isTrue();
    for (int i = 0; i < 100; i++) {
      long written = put("k" + i, "v").getHeader().getRevision();
      stream.send(progress());
      var event = stream.next();
      assertThat(event.getEvents(0).getKv().getModRevision()).isEqualTo(written);
      var progress = stream.next();
      assertThat(progress.getWatchId()).isEqualTo(-1);
      assertThat(progress.getHeader().getRevision()).isGreaterThanOrEqualTo(written);
    }
  }

  @Test
  void progressNotificationsAreRepeated() {
    var stream = open();
    stream.send(watch("a", create -> create.setProgressNotify(true)));
    assertThat(stream.next().getCreated()).isTrue();
    for (int i = 0; i < 3; i++) {
      port.member().time().advance(Watches.MIN_PROGRESS_INTERVAL.multipliedBy(2));
      var progress = stream.next();
      assertThat(progress.getWatchId()).isEqualTo(0);
      assertThat(progress.getHeader().getRevision()).isEqualTo(1);
      assertThat(progress.getEventsCount()).isEqualTo(0);
    }
  }

  @Test
  void aSlowClientReceivesAllEventsInTheirOrder() {
    var stream = open();
    stream.pauseReading();
    stream.send(watchAll(all -> all));
    await().until(() -> port.member().hub().watchers() == 1);
    var value = "v".repeat(20_000);
    for (int i = 0; i < 300; i++) {
      put("k" + i, value);
    }
    assertThat(port.member().hub().slowWatchers()).isEqualTo(1);
    assertThat(port.member().hub().eventsSent()).isLessThan(300);
    stream.resumeReading();
    assertThat(stream.next().getCreated()).isTrue();
    List<Long> revisions = new ArrayList<>();
    while (revisions.size() < 300) {
      stream.next().getEventsList().forEach(event -> revisions.add(event.getKv().getModRevision()));
    }
    assertThat(revisions).isSorted().doesNotHaveDuplicates().startsWith(2L).endsWith(301L);
  }

  @Test
  void aWatchFromACompactedRevisionIsCanceledWithTheCompactRevision() {
    for (int i = 0; i < 5; i++) {
      put("a", "" + i);
    }
    kv.compact(CompactionRequest.newBuilder().setRevision(4).build());
    var stream = open();
    stream.send(watchFrom(2, "a"));
    assertThat(stream.next().getCreated()).isTrue();
    var canceled = stream.next();
    assertThat(canceled.getCanceled()).isTrue();
    assertThat(canceled.getCompactRevision()).isEqualTo(4);
    assertThat(canceled.getHeader().getRevision()).isEqualTo(0);
  }

  @Test
  void learnersDoNotServeWatches() {
    port.member().becomeLearner();
    var stream = open();
    stream.send(watch("a"));
    assertThat(stream.end().getCode()).isEqualTo(Status.Code.FAILED_PRECONDITION);
  }
}
