package sampo.state.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.ResponseHeader;
import sampo.etcd.etcdserverpb.WatchCreateRequest;
import sampo.etcd.etcdserverpb.WatchRequest;
import sampo.etcd.etcdserverpb.WatchResponse;
import sampo.etcd.mvccpb.KeyValue;
import sampo.fairness.Flow;
import sampo.fixture.Defaults;
import sampo.memory.ClientMemory;
import sampo.state.mvcc.index.KeyRevision;
import sampo.state.watch.Hub;
import sampo.state.watch.ResponseSink;
import sampo.state.watch.WatchLimits;
import sampo.state.watch.WatchPermission;
import sampo.state.watch.WatchStream;
import sampo.storage.MemoryBackend;

/// A store can skip revisions, as after the installation of a snapshot. Watchers then still receive
/// the events of the skipped revisions.
final class SkippedRevisionsTest {

  private static final ByteString KEY = ByteString.copyFromUtf8("a");

  private final MemoryBackend rows = new MemoryBackend();
  private final Store store = Store.open(rows, Defaults.storeLimits());
  private final List<Long> received = new ArrayList<>();

  private final class RecordingSink implements ResponseSink {
    @Override
    public boolean isReady() {
      return true;
    }

    @Override
    public void send(WatchResponse response) {
      response.getEventsList().forEach(event -> received.add(event.getKv().getModRevision()));
    }

    @Override
    public void fail(RuntimeException why) {
      throw why;
    }
  }

  @Test
  void watchersReceiveTheEventsOfSkippedRevisions() {
    var limits = new WatchLimits(new EventHistory.Bounds(1000, 1 << 20), 1 << 20, 1, 1000);
    var hub = new Hub(store, limits, Runnable::run, ClientMemory.unlimited());
    var stream =
        new WatchStream(
            hub,
            new RecordingSink(),
            _ -> ResponseHeader.getDefaultInstance(),
            WatchPermission.FREE,
            Runnable::run,
            "",
            Flow.LOCAL);
    stream.request(
        WatchRequest.newBuilder()
            .setCreateRequest(WatchCreateRequest.newBuilder().setKey(KEY))
            .build());
    putThroughAnotherStore(5);
    var pair = KeyValue.newBuilder().setKey(KEY).setModRevision(6).build();
    store.events().append(List.of(new Change.Put(pair, new KeyRevision(0, 6, 2, 5, 0), null)));
    assertThat(received).containsExactly(2L, 3L, 4L, 5L, 6L);
    assertThat(store.events().oldest()).isEqualTo(6);
  }

  private void putThroughAnotherStore(int count) {
    var other = Store.open(rows, Defaults.storeLimits());
    for (int i = 1; i <= count; i++) {
      var batch = other.begin();
      batch.put(PutRequest.newBuilder().setKey(KEY).build());
      batch.commit(i, 1);
    }
  }
}
