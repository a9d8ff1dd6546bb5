package sampo.pekko.journal;

import com.google.protobuf.ByteString;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import sampo.etcd.EtcdError;
import sampo.etcd.EtcdException;
import sampo.etcd.etcdserverpb.Compare;
import sampo.etcd.etcdserverpb.Compare.CompareResult;
import sampo.etcd.etcdserverpb.Compare.CompareTarget;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.util.threads.Failures;

/// The parts of transactions, and their failure in a full store.
final class Operations {

  private Operations() {}

  static Compare exists(ByteString key, boolean exists) {
    return Compare.newBuilder()
        .setKey(key)
        .setTarget(CompareTarget.VERSION)
        .setResult(exists ? CompareResult.GREATER : CompareResult.EQUAL)
        .setVersion(0)
        .build();
  }

  static Compare hasValue(ByteString key, ByteString value) {
    return Compare.newBuilder().setKey(key).setTarget(CompareTarget.VALUE).setValue(value).build();
  }

  static RequestOp put(ByteString key, ByteString value) {
    var put = PutRequest.newBuilder().setKey(key).setValue(value);
    return RequestOp.newBuilder().setRequestPut(put).build();
  }

  static RequestOp delete(ByteString first, ByteString end) {
    var range = DeleteRangeRequest.newBuilder().setKey(first).setRangeEnd(end);
    return RequestOp.newBuilder().setRequestDeleteRange(range).build();
  }

  static RequestOp nested(TxnRequest txn) {
    return RequestOp.newBuilder().setRequestTxn(txn).build();
  }

  static TxnRequest all(Iterable<RequestOp> operations) {
    return TxnRequest.newBuilder().addAllSuccess(operations).build();
  }

  static boolean isFull(Throwable failure) {
    return Failures.cause(failure) instanceof EtcdException rejected
        && (rejected.error() == EtcdError.NO_SPACE || rejected.error() == EtcdError.PREFIX_FULL);
  }

  /// The failure of a write for an entity, with the remedy if the store is full.
  static <T> CompletionStage<T> explained(String id, Throwable failure) {
    var cause = Failures.cause(failure);
    return CompletableFuture.failedFuture(
        isFull(cause)
            ? new IllegalStateException(
                ("cannot write for %s, because the store is full (%s). Delete events and"
                        + " snapshots, or give the store more room (docs/guides/quota.md)")
                    .formatted(id, cause.getMessage()),
                cause)
            : cause);
  }
}
