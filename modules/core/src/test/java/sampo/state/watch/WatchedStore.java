package sampo.state.watch;

import com.google.protobuf.ByteString;
import java.util.concurrent.Executor;
import sampo.etcd.etcdserverpb.CompactionRequest;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.ResponseHeader;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.fairness.Flow;
import sampo.memory.ClientMemory;
import sampo.state.mvcc.Batch;
import sampo.state.mvcc.EventHistory;
import sampo.state.mvcc.Store;
import sampo.state.mvcc.StoreLimits;
import sampo.storage.MemoryBackend;

/// A store in memory with its watchers. Everything runs on the thread of the test.
final class WatchedStore {

  static final EventHistory.Bounds WINDOW = new EventHistory.Bounds(1000, 128 << 10);

  private final Store store;
  private final Hub hub;
  private long index;

  WatchedStore() {
    this(32 << 20, new WatchLimits(WINDOW, 2 << 20, 4, 1000), Runnable::run);
  }

  WatchedStore(long logBytes, WatchLimits limits, Executor readers) {
    store = Store.open(new MemoryBackend(), new StoreLimits(0, logBytes));
    hub = new Hub(store, limits, readers, ClientMemory.unlimited());
  }

  Store store() {
    return store;
  }

  Hub hub() {
    return hub;
  }

  RecordingClient client() {
    return new RecordingClient();
  }

  WatchStream open(ResponseSink sink) {
    return open(sink, Runnable::run);
  }

  WatchStream open(ResponseSink sink, Executor thread) {
    return open(sink, WatchPermission.FREE, thread);
  }

  WatchStream open(ResponseSink sink, WatchPermission permission, Executor thread) {
    return new WatchStream(
        hub,
        sink,
        revision -> ResponseHeader.newBuilder().setRevision(revision).build(),
        permission,
        thread,
        "",
        Flow.LOCAL);
  }

  Batch begin() {
    return store.begin();
  }

  void commit(Batch batch) {
    batch.commit(++index, 1);
  }

  /// Returns the revision of the write.
  long put(String key, String value) {
    var batch = begin();
    batch.put(PutRequest.newBuilder().setKey(utf8(key)).setValue(utf8(value)).build());
    commit(batch);
    return store.view().revision();
  }

  void delete(String key) {
    delete(key, "");
  }

  void delete(String key, String end) {
    var batch = begin();
    batch.deleteRange(
        DeleteRangeRequest.newBuilder().setKey(utf8(key)).setRangeEnd(utf8(end)).build());
    commit(batch);
  }

  void txn(TxnRequest txn) {
    var batch = begin();
    batch.txn(txn);
    commit(batch);
  }

  /// Compacts the store, and deletes the compacted rows.
  void compact(long revision) {
    var batch = begin();
    batch.compact(CompactionRequest.newBuilder().setRevision(revision).build(), false);
    commit(batch);
    while (store.compactSlice(1000)) {}
  }

  static ByteString utf8(String text) {
    return ByteString.copyFromUtf8(text);
  }
}
