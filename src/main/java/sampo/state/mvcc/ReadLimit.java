package sampo.state.mvcc;

import java.util.ArrayList;
import java.util.List;
import sampo.etcd.EtcdError;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RequestOp;

/// Limits what one transaction or deletion reads: the ranges of its compares, and the pairs of its
/// response, which are ranges and previous values. Writes are applied one after another, and a
/// response must fit into the memory of any member.
///
/// All members refuse the same writes: the limits are constants, and the sizes come from the index.
/// Reading single keys is always allowed, as long as the response is not too large. The limits may
/// change only with a cluster version that all members agree on.
///
/// All methods fail with READS_TOO_MUCH beyond the limits.
final class ReadLimit {

  /// The most memory of pairs. [EtcdError#READS_TOO_MUCH] names it.
  private static final long MAX_BYTES = 32L << 20;

  /// The most keys to look at in the index. [EtcdError#READS_TOO_MUCH] names it.
  private static final long MAX_KEYS = 10_000_000;

  /// The memory of a pair beside its row.
  private static final long PAIR_BYTES = 128;

  private long keys;
  private long bytes;

  /// Adds keys that are looked at in the index.
  void look(long more) {
    keys += more;
    if (keys > MAX_KEYS) {
      throw EtcdError.READS_TOO_MUCH.exception();
    }
  }

  /// Adds pairs that are read.
  ///
  /// @param rows the size of their rows, in bytes
  void read(long pairs, long rows) {
    bytes += PAIR_BYTES * pairs + rows;
    if (bytes > MAX_BYTES) {
      throw EtcdError.READS_TOO_MUCH.exception();
    }
  }

  /// Adds the pairs in the response to a transaction.
  void respond(ReadState readState, TxnPlan plan) {
    List<RangeRequest> ranges = new ArrayList<>();
    collect(plan, ranges);
    respond(readState, ranges);
  }

  /// Adds the pairs in the response to a deletion.
  void respond(ReadState readState, DeleteRangeRequest delete) {
    if (delete.getPrevKv()) {
      respond(readState, List.of(range(delete)));
    }
  }

  private static void collect(TxnPlan plan, List<RangeRequest> ranges) {
    for (RequestOp operation : plan.operations()) {
      switch (operation.getRequestCase()) {
        case REQUEST_RANGE -> ranges.add(operation.getRequestRange());
        case REQUEST_PUT -> {
          if (operation.getRequestPut().getPrevKv()) {
            ranges.add(
                RangeRequest.newBuilder().setKey(operation.getRequestPut().getKey()).build());
          }
        }
        case REQUEST_DELETE_RANGE -> {
          if (operation.getRequestDeleteRange().getPrevKv()) {
            ranges.add(range(operation.getRequestDeleteRange()));
          }
        }
        case REQUEST_TXN, REQUEST_NOT_SET -> {}
      }
    }
    plan.nested().forEach(nested -> collect(nested, ranges));
  }

  private static RangeRequest range(DeleteRangeRequest delete) {
    return RangeRequest.newBuilder()
        .setKey(delete.getKey())
        .setRangeEnd(delete.getRangeEnd())
        .build();
  }

  private void respond(ReadState readState, List<RangeRequest> ranges) {
    boolean isOneKey = ranges.size() == 1 && ranges.getFirst().getRangeEnd().isEmpty();
    if (!isOneKey && !fits(readState, ranges.size())) {
      ranges.forEach(range -> RangeRead.charge(readState, range, this));
    }
  }

  /// Whether the limits allow to read all revisions of all keys some times. Takes constant time.
  private boolean fits(ReadState readState, int times) {
    var index = readState.index();
    long all = index.count(null, null, readState.revision());
    return keys + times * all <= MAX_KEYS
        && bytes + times * (index.weight + PAIR_BYTES * all) <= MAX_BYTES;
  }
}
