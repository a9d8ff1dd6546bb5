package sampo.service.request;

import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RangeRequest.SortOrder;
import sampo.etcd.etcdserverpb.RangeRequest.SortTarget;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.TxnRequest;

/// Gives the order ASCEND to ranges that have a limit and a sort target, but no sort order.
///
/// The store, like etcd, cuts such a range before it sorts it. That rule decides whether a
/// transaction in the log reads too much, so it must be the same in all releases. The member that
/// receives a request therefore corrects the request, and every release sorts before it cuts.
public final class SortOrders {

  private SortOrders() {}

  /// The range with an order, if it needs one.
  public static RangeRequest explicit(RangeRequest range) {
    return lacksOrder(range) ? range.toBuilder().setSortOrder(SortOrder.ASCEND).build() : range;
  }

  /// The transaction with an order in each range that needs one, at any depth.
  public static TxnRequest explicit(TxnRequest txn) {
    if (!lacksOrder(txn)) {
      return txn;
    }
    var ordered = txn.toBuilder();
    ordered.getSuccessBuilderList().forEach(SortOrders::order);
    ordered.getFailureBuilderList().forEach(SortOrders::order);
    return ordered.build();
  }

  private static void order(RequestOp.Builder op) {
    if (op.hasRequestRange()) {
      op.setRequestRange(explicit(op.getRequestRange()));
    } else if (op.hasRequestTxn()) {
      op.setRequestTxn(explicit(op.getRequestTxn()));
    }
  }

  private static boolean lacksOrder(RangeRequest range) {
    return range.getLimit() > 0
        && range.getSortTarget() != SortTarget.KEY
        && range.getSortOrder() == SortOrder.NONE;
  }

  private static boolean lacksOrder(TxnRequest txn) {
    return txn.getSuccessList().stream().anyMatch(SortOrders::lacksOrder)
        || txn.getFailureList().stream().anyMatch(SortOrders::lacksOrder);
  }

  private static boolean lacksOrder(RequestOp op) {
    return op.hasRequestTxn() ? lacksOrder(op.getRequestTxn()) : lacksOrder(op.getRequestRange());
  }
}
