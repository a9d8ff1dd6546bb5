package sampo.raft.proposal;

import com.google.protobuf.ByteString;
import java.util.List;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.fairness.Priority;
import sampo.raft.proposal.wire.ProposalOrBuilder;

/// An estimate of the work that a proposal makes for the log and the appliers, and its class.
///
/// @param units the bytes of a value that would take as much CPU time
public record ProposalCost(Priority priority, long units) {

  /// The cost of any request, beside its bytes and keys.
  private static final long REQUEST = 4 << 10;

  /// The cost of a key that is written or deleted in a transaction or range.
  private static final long WRITTEN_KEY = 512;

  /// The cost of a key that is looked at in the index. Values are not read by the applier.
  private static final long VISITED_KEY = 32;

  /// Proposals above this cost are bulk work.
  private static final long MAX_SMALL = 64 << 10;

  /// Counts the keys that exist now, in logarithmic time.
  @FunctionalInterface
  public interface Keys {
    long count(ByteString key, ByteString rangeEnd);
  }

  /// @param bytes the size of the encoded proposal
  public static ProposalCost of(ProposalOrBuilder proposal, int bytes, Keys keys) {
    var kind = ProposalKind.of(proposal);
    long units = REQUEST + bytes;
    if (kind == ProposalKind.TXN) {
      units += of(proposal.getTxn(), keys);
    } else if (kind == ProposalKind.DELETE_RANGE) {
      units += of(proposal.getDeleteRange(), keys);
    }
    if (proposal.hasWrite()) {
      // Numbered writes keep their order: members forget a number that many later ones overtake.
      return new ProposalCost(Priority.SMALL, units);
    }
    var priority =
        switch (kind) {
          case LEASE_END, LEASE_CHECKPOINT, ALARM, MEMBER, COMPACTION -> Priority.CRITICAL;
          case PUT, DELETE_RANGE, TXN, LEASE_GRANT, AUTH, WRITER, UNKNOWN ->
              units > MAX_SMALL ? Priority.BULK : Priority.SMALL;
        };
    return new ProposalCost(priority, units);
  }

  /// A transaction costs as much as its compares and the more expensive one of its branches.
  private static long of(TxnRequest txn, Keys keys) {
    long units = Math.max(of(txn.getSuccessList(), keys), of(txn.getFailureList(), keys));
    for (var compare : txn.getCompareList()) {
      units += VISITED_KEY * count(compare.getKey(), compare.getRangeEnd(), keys);
    }
    return units;
  }

  private static long of(List<RequestOp> branch, Keys keys) {
    long units = 0;
    for (var op : branch) {
      units +=
          switch (op.getRequestCase()) {
            case REQUEST_PUT -> WRITTEN_KEY;
            case REQUEST_RANGE -> of(op.getRequestRange(), keys);
            case REQUEST_DELETE_RANGE -> of(op.getRequestDeleteRange(), keys);
            case REQUEST_TXN -> of(op.getRequestTxn(), keys);
            case REQUEST_NOT_SET -> 0;
          };
    }
    return units;
  }

  private static long of(RangeRequest range, Keys keys) {
    long count = range.getCountOnly() ? 1 : count(range.getKey(), range.getRangeEnd(), keys);
    boolean stopsAtLimit =
        range.getLimit() > 0 && range.getSortTarget() == RangeRequest.SortTarget.KEY;
    return VISITED_KEY * (stopsAtLimit ? Math.min(count, range.getLimit()) : count);
  }

  private static long of(DeleteRangeRequest delete, Keys keys) {
    return WRITTEN_KEY * count(delete.getKey(), delete.getRangeEnd(), keys);
  }

  private static long count(ByteString key, ByteString rangeEnd, Keys keys) {
    return rangeEnd.isEmpty() ? 1 : keys.count(key, rangeEnd);
  }
}
