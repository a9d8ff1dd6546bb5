package sampo.tools.copy;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import sampo.etcd.EtcdError;
import sampo.etcd.etcdserverpb.Compare;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.KVGrpc;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.etcd.mvccpb.KeyValue;

/// Writes keys to the target, without overwriting a write of another client.
///
/// 1. It reads the mod revisions of the keys.
/// 2. The [TargetHistory] checks that nobody else has written up to the revision of that read.
/// 3. One transaction writes the keys and the [ImportMarker], if none of their mod revisions has
///    changed. Otherwise the steps are repeated, and the second one finds the cause.
final class TargetWriter {

  /// Below the 128 operations that a transaction may have by default.
  static final int MAX_KEYS = 100;

  /// Below the 1.5 MiB that a request may have by default. A larger key-value is written alone.
  static final int MAX_BYTES = 1 << 20;

  /// @param keyValue null to delete the key
  record Change(ByteString key, @Nullable KeyValue keyValue) {

    /// The key is in a comparison too.
    int bytes() {
      return 2 * key.size() + (keyValue == null ? 0 : keyValue.getValue().size());
    }

    long lease() {
      return keyValue == null ? 0 : keyValue.getLease();
    }
  }

  private final ClusterClient target;
  private final ImportMarker marker;
  private final long markerLease;
  private final TargetHistory history;
  private final String run = UUID.randomUUID().toString();
  private long writes;

  TargetWriter(ClusterClient target, ImportMarker marker, long markerLease, TargetHistory history) {
    this.target = target;
    this.marker = marker;
    this.markerLease = markerLease;
    this.history = history;
  }

  /// Writes the marker, which stops every other import.
  void claim() {
    boolean _ = commit(List.of(), List.of());
  }

  void saveLedger() {
    while (marker.ledger().isUnsaved()) {
      boolean _ = commit(List.of(), marker.ledger().takeUnsaved(MAX_KEYS, markerLease));
    }
  }

  /// Writes changes of different keys, in as many transactions as the limits of the target require.
  void write(List<Change> changes) {
    for (var batch : Lists.partition(changes, MAX_KEYS)) {
      try {
        var operations = batch.stream().map(TargetWriter::operation).toList();
        boolean isWritten = false;
        while (!isWritten) {
          isWritten = commit(guards(batch), operations);
        }
      } catch (CopyFailed rejected) {
        if (!rejected.isRequestTooLarge() && !rejected.is(EtcdError.TOO_MANY_OPS)) {
          throw rejected;
        }
        if (batch.size() == 1) {
          throw rejected.isRequestTooLarge() ? tooLarge(batch.getFirst()) : rejected;
        }
        Lists.partition(batch, Math.ceilDiv(batch.size(), 2)).forEach(this::write);
      }
    }
  }

  private static CopyFailed tooLarge(Change change) {
    return new CopyFailed(
        "the target refuses %s with %d bytes: start its members with a larger --max-request-bytes"
            .formatted(Names.key(change.key()), change.bytes() - change.key().size()));
  }

  private List<Compare> guards(List<Change> changes) {
    var read = TxnRequest.newBuilder();
    changes.forEach(change -> read.addSuccess(get(change.key(), true)));
    var response = target.call(KVGrpc.getTxnMethod(), read.build());
    history.checkUpTo(response.getHeader().getRevision());
    List<Compare> guards = new ArrayList<>();
    for (int i = 0; i < changes.size(); i++) {
      var key = changes.get(i).key();
      history.requireUnchanged(key);
      var found = response.getResponses(i).getResponseRange();
      guards.add(hasRevision(key, found.getKvsCount() == 0 ? 0 : found.getKvs(0).getModRevision()));
    }
    return guards;
  }

  /// @return false if one of the guards does not hold
  private boolean commit(List<Compare> guards, List<RequestOp> operations) {
    var value = marker.value(run + "/" + ++writes);
    var put = PutRequest.newBuilder().setKey(ImportMarker.KEY).setValue(value);
    var request =
        TxnRequest.newBuilder()
            .addCompare(hasRevision(ImportMarker.KEY, history.markerRevision()))
            .addAllCompare(guards)
            .addSuccess(RequestOp.newBuilder().setRequestPut(put.setLease(markerLease)))
            .addAllSuccess(operations)
            .addFailure(get(ImportMarker.KEY, false));
    var response = target.call(KVGrpc.getTxnMethod(), request.build());
    if (response.getSucceeded()) {
      history.written(response.getHeader().getRevision());
      return true;
    }
    var found = response.getResponses(0).getResponseRange();
    if (found.getKvsCount() == 0) {
      throw CopyFailed.conflict("deleted " + Names.key(ImportMarker.KEY));
    }
    var current = found.getKvs(0);
    if (current.getValue().equals(value)) {
      // The transaction was applied, and retried because its response was lost.
      history.written(current.getModRevision());
      return true;
    }
    if (current.getModRevision() != history.markerRevision()) {
      throw TargetHistory.anotherImport();
    }
    return false;
  }

  /// Puts back a key-value of another client, unless the key exists again.
  void restore(KeyValue foreign) {
    var request =
        TxnRequest.newBuilder()
            .addCompare(hasRevision(foreign.getKey(), 0))
            .addSuccess(operation(new Change(foreign.getKey(), foreign)));
    var _ = target.call(KVGrpc.getTxnMethod(), request.build());
  }

  private static Compare hasRevision(ByteString key, long modRevision) {
    return Compare.newBuilder()
        .setKey(key)
        .setTarget(Compare.CompareTarget.MOD)
        .setResult(Compare.CompareResult.EQUAL)
        .setModRevision(modRevision)
        .build();
  }

  static RequestOp get(ByteString key, boolean keysOnly) {
    var range = RangeRequest.newBuilder().setKey(key).setKeysOnly(keysOnly);
    return RequestOp.newBuilder().setRequestRange(range).build();
  }

  private static RequestOp operation(Change change) {
    var keyValue = change.keyValue();
    if (keyValue == null) {
      var delete = DeleteRangeRequest.newBuilder().setKey(change.key());
      return RequestOp.newBuilder().setRequestDeleteRange(delete).build();
    }
    var put = PutRequest.newBuilder().setKey(change.key()).setValue(keyValue.getValue());
    return RequestOp.newBuilder().setRequestPut(put.setLease(keyValue.getLease())).build();
  }
}
