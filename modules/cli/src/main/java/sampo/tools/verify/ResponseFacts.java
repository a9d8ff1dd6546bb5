package sampo.tools.verify;

import com.google.protobuf.Message;
import java.util.List;
import java.util.stream.Stream;
import sampo.etcd.etcdserverpb.DeleteRangeResponse;
import sampo.etcd.etcdserverpb.PutResponse;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RangeResponse;
import sampo.etcd.etcdserverpb.ResponseOp;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.etcd.etcdserverpb.TxnResponse;
import sampo.etcd.mvccpb.KeyValue;

/// The facts about the order of operations that follow from one outcome alone, without the model.
///
/// Every response has the revision of the store, and the response to a write has the revision that
/// this write created. The search tries the operations that match these revisions first, so that it
/// has few orders to try. The model still decides whether an order is right.
///
/// @param revision the store revision right after the operation; [#NONE] if the outcome has none
/// @param wrote whether the response says that the operation created that revision
/// @param pairs the key-value pairs in the response; their values are empty if the request asked
///   for keys only
record ResponseFacts(long revision, boolean wrote, List<KeyValue> pairs) {

  /// The revision of an outcome without a response.
  static final long NONE = -1;

  private static final ResponseFacts NOTHING = new ResponseFacts(NONE, false, List.of());

  static ResponseFacts of(Operation operation) {
    return operation.outcome() instanceof Outcome.Answered(var response)
        ? new ResponseFacts(Headers.revision(response), wrote(response), pairs(response).toList())
        : NOTHING;
  }

  /// Returns the last revision at which the returned pairs are known to have been current: the
  /// revision of a read, or the revision before that of a write. Returns [#NONE] for a transaction
  /// that reads old revisions.
  ///
  /// @param operation the operation that has this outcome
  long currentAt(Operation operation) {
    return switch (operation.request()) {
      case RangeRequest range when range.getRevision() > 0 -> range.getRevision();
      case TxnRequest txn when readsOldRevision(txn) -> NONE;
      default -> wrote ? revision - 1 : revision;
    };
  }

  private static boolean readsOldRevision(TxnRequest txn) {
    return Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream())
        .anyMatch(operation ->
            operation.getRequestRange().getRevision() > 0
                || readsOldRevision(operation.getRequestTxn()));
  }

  private static boolean wrote(Message response) {
    return switch (response) {
      case PutResponse _ -> true;
      case DeleteRangeResponse delete -> delete.getDeleted() > 0;
      case TxnResponse txn -> txn.getResponsesList().stream().anyMatch(r -> wrote(inner(r)));
      default -> false;
    };
  }

  private static Stream<KeyValue> pairs(Message response) {
    return switch (response) {
      case RangeResponse range -> range.getKvsList().stream();
      case PutResponse put -> put.hasPrevKv() ? Stream.of(put.getPrevKv()) : Stream.empty();
      case DeleteRangeResponse delete -> delete.getPrevKvsList().stream();
      case TxnResponse txn -> txn.getResponsesList().stream().flatMap(r -> pairs(inner(r)));
      default -> Stream.empty();
    };
  }

  private static Message inner(ResponseOp response) {
    return switch (response.getResponseCase()) {
      case RESPONSE_RANGE -> response.getResponseRange();
      case RESPONSE_PUT -> response.getResponsePut();
      case RESPONSE_DELETE_RANGE -> response.getResponseDeleteRange();
      case RESPONSE_TXN -> response.getResponseTxn();
      case RESPONSE_NOT_SET -> response;
    };
  }
}
