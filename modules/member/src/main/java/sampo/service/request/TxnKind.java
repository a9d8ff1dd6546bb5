package sampo.service.request;

import java.util.List;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.TxnRequest;

/// Determines how a transaction is executed. This depends on the operations of both branches, since
/// it must be known before the compares are evaluated.
public enum TxnKind {
  /// At least one operation is not a range: the transaction is proposed to the log.
  WRITE,
  /// All operations are ranges, and at least one is linearizable or there are none: the transaction
  /// waits for a read index.
  LINEARIZABLE_READ,
  /// All operations are serializable ranges, and there is at least one: the transaction reads the
  /// local store immediately, also for its compares.
  LOCAL_READ;

  public static TxnKind of(TxnRequest request) {
    if (!areRanges(request.getSuccessList()) || !areRanges(request.getFailureList())) {
      return WRITE;
    }
    // Only a range can ask for a serializable read. etcd takes the absence of ranges for that too.
    boolean hasRanges = request.getSuccessCount() + request.getFailureCount() > 0;
    return hasRanges
            && areSerializable(request.getSuccessList())
            && areSerializable(request.getFailureList())
        ? LOCAL_READ
        : LINEARIZABLE_READ;
  }

  private static boolean areRanges(List<RequestOp> ops) {
    for (var op : ops) {
      if (!op.hasRequestRange()) {
        return false;
      }
    }
    return true;
  }

  private static boolean areSerializable(List<RequestOp> ops) {
    for (var op : ops) {
      if (!op.getRequestRange().getSerializable()) {
        return false;
      }
    }
    return true;
  }
}
