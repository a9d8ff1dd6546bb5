package sampo.tools.verify;

import com.google.protobuf.Message;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.TxnRequest;

/// One request of one client, with its outcome.
///
/// @param client the number of the client; the operations of one client do not overlap
/// @param call the time at which the request was sent, in nanoseconds of any one clock
/// @param end the time at which the response arrived; [#NEVER] if the outcome is unknown
/// @param request a request of the KV service
/// @param outcome the result that the client observed
public record Operation(int client, long call, long end, Message request, Outcome outcome) {

  /// The end of an operation without a response: it may take effect at any time after its call.
  public static final long NEVER = Long.MAX_VALUE;

  public Operation {
    if (end < call) {
      throw new IllegalArgumentException("ends at " + end + " before it begins at " + call);
    }
    if (!outcome.isKnown()) {
      end = NEVER;
    }
  }

  /// Returns whether the request can never change the store.
  boolean isRead() {
    return switch (request) {
      case RangeRequest _ -> true;
      case TxnRequest txn -> isReadOnly(txn);
      default -> false;
    };
  }

  /// Returns whether the request accepts an old state of the store. A transaction without
  /// operations does not, although etcd executes it without consensus.
  boolean isSerializable() {
    return switch (request) {
      case RangeRequest range -> range.getSerializable();
      case TxnRequest txn ->
          isReadOnly(txn)
              && txn.getSuccessCount() + txn.getFailureCount() > 0
              && txn.getSuccessList().stream().allMatch(Operation::isSerializable)
              && txn.getFailureList().stream().allMatch(Operation::isSerializable);
      default -> false;
    };
  }

  private static boolean isReadOnly(TxnRequest txn) {
    return txn.getSuccessList().stream().allMatch(RequestOp::hasRequestRange)
        && txn.getFailureList().stream().allMatch(RequestOp::hasRequestRange);
  }

  private static boolean isSerializable(RequestOp operation) {
    return operation.getRequestRange().getSerializable();
  }

  @Override
  public String toString() {
    return OperationText.line(this);
  }
}
