package sampo.service.space;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.raft.proposal.wire.ProposalOrBuilder;
import sampo.state.mvcc.View;
import sampo.state.mvcc.read.Resource;

/// The room that `--reserved-prefixes` keeps for lease grants and for small keys with these
/// prefixes. Each decision is a pure function of a request and of the state of the store.
///
/// Other writes stop when the current keys take [#OPEN] of a limit. Those in flight can exceed
/// that, and even the limit. So a reserved write does not depend on the others: it fits while there
/// is room below the limit, or while its own kind takes less than the rest of [#OPEN].
///
/// All leases share this room, no matter which client grants them. A tombstone of Pekko's durable
/// state is still a key, so it frees nothing of a full index.
///
/// @param prefixes none is inside another one. Without any, nothing is reserved
record ReservedRoom(Space space, List<ByteString> prefixes) {

  /// The fraction of a limit that the current keys of all writers can take.
  static final double OPEN = 0.95;

  /// The greatest cost of a reserved write. It waits for no compaction, so it must add little
  /// history.
  private static final long SMALL = 16 << 10;

  /// More than the index needs for a key, beyond the size of its row.
  private static final long KEY_MEMORY = 64;

  /// More than a row has beside its key and value.
  private static final long ROW_OVERHEAD = 64;

  boolean isOn() {
    return !prefixes.isEmpty();
  }

  boolean covers(ByteString key) {
    return prefixes.stream().anyMatch(key::startsWith);
  }

  /// Whether the current keys take a fraction of the quota or of the index.
  boolean isFilledTo(double level, View view) {
    return isOn()
        && Stream.of(Resource.values()).anyMatch(one -> space.fill(view, one).current() >= level);
  }

  /// Whether a write may pass, however full other writes have made the store. So may one that only
  /// makes values smaller: Pekko's durable state deletes by putting a tombstone.
  boolean admits(ProposalOrBuilder request, long cost, View view) {
    if (!isOn() || cost > SMALL) {
      return false;
    } else if (request.hasLeaseGrant()) {
      return fits(Resource.INDEX, space.leaseMemory().getAsLong(), view);
    } else if (!allPuts(request, put -> covers(put.getKey()))) {
      return allPuts(request, put -> shrinks(put, view));
    }
    long bytes = cost + prefixes.stream().mapToLong(view.current()::bytesBelow).sum();
    long keys = prefixes.stream().mapToLong(view.current()::countBelow).sum();
    return fits(Resource.QUOTA, bytes, view)
        && fits(Resource.INDEX, bytes + keys * KEY_MEMORY, view);
  }

  private boolean fits(Resource resource, long own, View view) {
    return space.fraction(resource, own) < 1 - OPEN || space.fill(view, resource).current() < 1;
  }

  private static boolean shrinks(PutRequest put, View view) {
    long row = put.getKey().size() + put.getValue().size() + ROW_OVERHEAD;
    return row < view.current().bytesOf(put.getKey());
  }

  /// A put that keeps its value has a size which the request does not tell.
  private static boolean allPuts(ProposalOrBuilder request, Predicate<PutRequest> rule) {
    var puts = request.hasPut() ? Stream.of(request.getPut()) : puts(request.getTxn());
    return puts.allMatch(put -> !put.getIgnoreValue() && rule.test(put));
  }

  private static Stream<PutRequest> puts(TxnRequest txn) {
    return Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream())
        .flatMap(
            op -> op.hasRequestPut() ? Stream.of(op.getRequestPut()) : puts(op.getRequestTxn()));
  }

  /// The use of a limit as the [CompactionRule] should see it. Reserved writes go on in a full
  /// store, so their history must be compacted however much the keys take.
  Fill forCompaction(View view, Resource resource) {
    Fill fill = space.fill(view, resource);
    double excess = isOn() ? Math.max(0, fill.current() - OPEN) : 0;
    return new Fill(fill.used() - excess, fill.current() - excess);
  }
}
