package sampo.state.watch;

import static sampo.state.watch.WatchedStore.utf8;

import com.google.protobuf.ByteString;
import java.util.TreeMap;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.etcd.mvccpb.Event;
import sampo.etcd.mvccpb.KeyValue;
import sampo.tools.verify.watches.EventHistory;

/// A simple model of a watched store: all events since the start, each with the previous pair.
final class ModelEvents {

  private final TreeMap<String, KeyValue> keys = new TreeMap<>();
  private final EventHistory eventHistory = new EventHistory();
  private long revision = 1;
  private long compactRevision = -1;

  long revision() {
    return revision;
  }

  long compactRevision() {
    return compactRevision;
  }

  EventHistory eventHistory() {
    return eventHistory;
  }

  void compacted(long at) {
    compactRevision = at;
    eventHistory.compacted(at, Long.MIN_VALUE);
  }

  /// Adds the events of a transaction, which may only put and delete single keys, none of them
  /// twice.
  void happened(TxnRequest txn) {
    long before = eventHistory.size();
    txn.getSuccessList().forEach(this::happened);
    revision += eventHistory.size() > before ? 1 : 0;
  }

  private void happened(RequestOp operation) {
    if (operation.hasRequestPut()) {
      put(operation.getRequestPut());
    } else {
      delete(operation.getRequestDeleteRange());
    }
  }

  private void put(PutRequest put) {
    var key = put.getKey().toStringUtf8();
    var previous = keys.get(key);
    var pair =
        KeyValue.newBuilder()
            .setKey(put.getKey())
            .setValue(put.getValue())
            .setModRevision(revision + 1)
            .setCreateRevision(previous == null ? revision + 1 : previous.getCreateRevision())
            .setVersion(previous == null ? 1 : previous.getVersion() + 1)
            .build();
    keys.put(key, pair);
    var event = Event.newBuilder().setKv(pair);
    eventHistory.add(previous == null ? event.build() : event.setPrevKv(previous).build());
  }

  private void delete(DeleteRangeRequest delete) {
    var previous = keys.remove(delete.getKey().toStringUtf8());
    if (previous != null) {
      var tombstone = KeyValue.newBuilder().setKey(delete.getKey()).setModRevision(revision + 1);
      eventHistory.add(
          Event.newBuilder()
              .setType(Event.EventType.DELETE)
              .setKv(tombstone)
              .setPrevKv(previous)
              .build());
    }
  }

  static RequestOp putOf(ByteString key, String value) {
    return RequestOp.newBuilder()
        .setRequestPut(PutRequest.newBuilder().setKey(key).setValue(utf8(value)))
        .build();
  }

  static RequestOp deletionOf(ByteString key) {
    return RequestOp.newBuilder()
        .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(key))
        .build();
  }
}
