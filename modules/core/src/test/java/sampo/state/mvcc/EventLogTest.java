package sampo.state.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import sampo.etcd.etcdserverpb.CompactionRequest;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.etcd.mvccpb.Event;
import sampo.fixture.Defaults;
import sampo.storage.MemoryBackend;

/// The events of a store are the same in memory and on disk.
final class EventLogTest {

  private static final EventHistory.Bounds ALL =
      new EventHistory.Bounds(Integer.MAX_VALUE, Long.MAX_VALUE);

  private final MemoryBackend rows = new MemoryBackend();
  private long index;

  private Store store(long logBytes) {
    return Store.open(rows, new StoreLimits(0, logBytes));
  }

  private void put(Store store, String key, String value) {
    var batch = store.begin();
    batch.put(PutRequest.newBuilder().setKey(utf8(key)).setValue(utf8(value)).build());
    batch.commit(++index, 1);
  }

  private void delete(Store store, String from, String end) {
    var batch = store.begin();
    batch.deleteRange(
        DeleteRangeRequest.newBuilder().setKey(utf8(from)).setRangeEnd(utf8(end)).build());
    batch.commit(++index, 1);
  }

  private static List<Long> revisions(EventHistory.Window window) {
    return window.revisions().stream().map(RevisionEvents::revision).toList();
  }

  @Test
  void logAndDiskHaveTheSameEvents() {
    var store = store(1 << 20);
    put(store, "a", "1");
    put(store, "b", "2");
    put(store, "a", "3");
    delete(store, "a", "z");
    var logged = store.events().read(2, 5, ALL);
    assertThat(store.readEvents(2, 5, ALL)).isEqualTo(logged);
    assertThat(revisions(logged)).containsExactly(2L, 3L, 4L, 5L);
    var deleted = logged.revisions().getLast().events();
    assertThat(deleted)
        .extracting(event -> event.getKv().getKey().toStringUtf8())
        .containsExactly("a", "b");
    assertThat(deleted).allMatch(event -> event.getType() == Event.EventType.DELETE);
    assertThat(deleted).allMatch(event -> event.getKv().getModRevision() == 5);
  }

  @Test
  void logAndDiskHaveTheSameEventsOfALargeDeletionBetweenPuts() {
    var store = store(1 << 20);
    for (int i = 0; i < 1500; i++) {
      put(store, "k" + i, "");
    }
    var txn = TxnRequest.newBuilder();
    txn.addSuccessBuilder().getRequestPutBuilder().setKey(utf8("a"));
    txn.addSuccessBuilder().getRequestDeleteRangeBuilder().setKey(utf8("k")).setRangeEnd(utf8("l"));
    txn.addSuccessBuilder().getRequestPutBuilder().setKey(utf8("z"));
    var batch = store.begin();
    batch.txn(txn.build());
    batch.commit(++index, 1);
    var scanned = store.readEvents(1502, 1502, ALL);
    assertThat(scanned).isEqualTo(store.events().read(1502, 1502, ALL));
    assertThat(((EventHistory.Window) scanned).revisions().getFirst().events()).hasSize(1502);
  }

  @Test
  void aFullLogDropsItsOldestRevisions() {
    var store = store(2000);
    for (int i = 0; i < 5000; i++) {
      put(store, "k", "v".repeat(i % 50));
    }
    long oldest = store.events().oldest();
    assertThat(oldest).isBetween(4980L, 5001L);
    assertThat(store.events().read(oldest - 1, 5001, ALL)).isNull();
    var window = store.events().read(oldest, 5001, ALL);
    assertThat(window).isEqualTo(store.readEvents(oldest, 5001, ALL));
    assertThat(window.revisions().stream().mapToLong(RevisionEvents::bytes).sum())
        .isLessThanOrEqualTo(2000);
  }

  @Test
  void theLogGrowsUpToItsSizeLimit() {
    var store = store(64 << 20);
    for (int i = 0; i < 3000; i++) {
      put(store, "k" + i, "v");
    }
    assertThat(store.events().read(2, 3001, ALL)).isEqualTo(store.readEvents(2, 3001, ALL));
  }

  @Test
  void aWindowEndsAtTheRevisionThatReachesALimit() {
    var store = store(1 << 20);
    for (int i = 0; i < 10; i++) {
      put(store, "k", "v");
    }
    for (var bounds :
        List.of(new EventHistory.Bounds(3, 1 << 20), new EventHistory.Bounds(100, 500))) {
      var window = store.events().read(4, 11, bounds);
      assertThat(window.to()).isEqualTo(6);
      assertThat(revisions(window)).containsExactly(4L, 5L, 6L);
      assertThat(store.readEvents(4, 11, bounds)).isEqualTo(window);
    }
  }

  @Test
  void compactedEventsCannotBeRead() {
    var store = store(0);
    for (int i = 0; i < 5; i++) {
      put(store, "k", "v");
    }
    var batch = store.begin();
    batch.compact(CompactionRequest.newBuilder().setRevision(4).build(), false);
    batch.commit(++index, 1);
    assertThat(store.readEvents(3, 6, ALL)).isEqualTo(new EventHistory.Compacted());
    assertThat(revisions((EventHistory.Window) store.readEvents(4, 6, ALL)))
        .containsExactly(4L, 5L, 6L);
  }

  @Test
  void theListenerReceivesEachRevisionOnce() {
    var store = store(0);
    put(store, "a", "1");
    List<Long> received = new ArrayList<>();
    long before =
        store
            .events()
            .listen(revisions ->
                revisions.forEach(revisionEvents -> received.add(revisionEvents.revision())));
    assertThat(before).isEqualTo(2);
    put(store, "a", "2");
    delete(store, "none", "");
    delete(store, "a", "");
    assertThat(received).containsExactly(3L, 4L);
  }

  @Test
  void aReopenedStoreReadsOldEventsFromDisk() {
    var store = store(1 << 20);
    put(store, "a", "1");
    put(store, "a", "2");
    var reopened = store(1 << 20);
    assertThat(reopened.events().read(2, 3, ALL)).isNull();
    assertThat(reopened.events().oldest()).isEqualTo(4);
    assertThat(revisions((EventHistory.Window) reopened.readEvents(2, 3, ALL)))
        .containsExactly(2L, 3L);
  }

  private static ByteString utf8(String text) {
    return ByteString.copyFromUtf8(text);
  }

  @Test
  void aListenerThatFailsDoesNotFailTheWrite() {
    Store store = Store.open(new MemoryBackend(), Defaults.storeLimits());
    var _ =
        store
            .events()
            .listen(_ -> {
              throw new IllegalStateException("a bug");
            });
    put(store, "k", "v");
    assertThat(store.view().revision()).isEqualTo(2);
  }
}
