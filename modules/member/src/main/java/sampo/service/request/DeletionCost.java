package sampo.service.request;

import java.util.List;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.raft.proposal.wire.ProposalOrBuilder;
import sampo.state.mvcc.Batch;
import sampo.state.mvcc.View;

/// The heap that the deletions of a request need while it is applied. Within its limit, the index
/// leaves room for the deletion of all keys. A larger one, as after a restore, may not, and a log
/// entry that exhausts the heap would do so again at each startup.
public final class DeletionCost {

  private DeletionCost() {}

  /// The cost in bytes. A transaction costs as much as the larger one of its two branches.
  public static long of(View view, ProposalOrBuilder request) {
    if (request.hasDeleteRange()) {
      return of(view, request.getDeleteRange());
    }
    return request.hasTxn() ? of(view, request.getTxn()) : 0;
  }

  private static long of(View view, DeleteRangeRequest deletion) {
    var keys = RangeRequest.newBuilder().setKey(deletion.getKey());
    keys.setRangeEnd(deletion.getRangeEnd()).setCountOnly(true);
    return Batch.DELETION_BYTES * view.range(keys.build()).getCount();
  }

  private static long of(View view, TxnRequest txn) {
    return Math.max(of(view, txn.getSuccessList()), of(view, txn.getFailureList()));
  }

  private static long of(View view, List<RequestOp> branch) {
    long sum = 0;
    for (var op : branch) {
      if (op.hasRequestDeleteRange()) {
        sum += of(view, op.getRequestDeleteRange());
      } else if (op.hasRequestTxn()) {
        sum += of(view, op.getRequestTxn());
      }
    }
    return sum;
  }
}
