package sampo.tools.probe;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.DeleteRangeResponse;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.PutResponse;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.etcd.etcdserverpb.TxnResponse;
import sampo.etcd.mvccpb.KeyValue;
import sampo.tools.verify.Operation;
import sampo.tools.verify.Outcome;

/// The effect of an acknowledged write on one key.
///
/// @param value empty if the key was deleted
record AcknowledgedWrite(ByteString key, long revision, Optional<ByteString> value) {

  /// Returns the effects of an operation, according to its response.
  static Stream<AcknowledgedWrite> by(Operation operation) {
    return operation.outcome() instanceof Outcome.Answered(var response)
        ? by(operation.request(), response).stream()
        : Stream.empty();
  }

  private static List<AcknowledgedWrite> by(Message request, Message response) {
    return switch (response) {
      case PutResponse put -> List.of(put((PutRequest) request, put.getHeader().getRevision()));
      case DeleteRangeResponse delete when delete.getDeleted() > 0 ->
          List.of(
              new AcknowledgedWrite(
                  ((DeleteRangeRequest) request).getKey(),
                  delete.getHeader().getRevision(),
                  Optional.empty()));
      case TxnResponse txn when txn.getSucceeded() ->
          ((TxnRequest) request)
              .getSuccessList().stream()
                  .filter(RequestOp::hasRequestPut)
                  .map(op -> put(op.getRequestPut(), txn.getHeader().getRevision()))
                  .toList();
      default -> List.of();
    };
  }

  private static AcknowledgedWrite put(PutRequest put, long revision) {
    return new AcknowledgedWrite(put.getKey(), revision, Optional.of(put.getValue()));
  }

  /// Returns whether the key has this value at this revision.
  ///
  /// @param found the pairs of the key at the revision
  boolean isIn(List<KeyValue> found) {
    if (value.isEmpty()) {
      return found.isEmpty();
    }
    return found.size() == 1
        && found.getFirst().getModRevision() == revision
        && found.getFirst().getValue().equals(value.get());
  }

  @Override
  public String toString() {
    return "%s %s at revision %d"
        .formatted(
            key.toStringUtf8(),
            value.map(v -> "= " + v.toStringUtf8()).orElse("deleted"),
            revision);
  }
}
