package sampo.state.mvcc;

import sampo.etcd.KeyRange;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RangeResponse;
import sampo.etcd.etcdserverpb.ResponseHeader;
import sampo.etcd.mvccpb.KeyValue;
import sampo.state.mvcc.index.KeyRevision;
import sampo.state.mvcc.read.RangeSelection;
import sampo.state.mvcc.read.Rows;

/// The ranges of a [ReadState]. [RangeSelection] has the rules of a range request.
final class RangeRead {

  private RangeRead() {}

  /// Fails with COMPACTED and FUTURE_REVISION.
  static RangeResponse run(ReadState readState, RangeRequest request) {
    return select(readState, request, readState).whole();
  }

  /// Begins to read a range. Fails with COMPACTED and FUTURE_REVISION.
  static RangeSelection select(ReadState readState, RangeRequest request, Rows rows) {
    long revision = readState.readRevision(request.getRevision());
    return new RangeSelection(readState.index(), rows, request, revision, readState.revision());
  }

  /// Adds what a request would read to a limit, without reading values, so that this is cheap and
  /// the same on all members.
  ///
  /// Fails with COMPACTED, FUTURE_REVISION and READS_TOO_MUCH.
  static void charge(ReadState readState, RangeRequest request, ReadLimit limit) {
    var range = select(readState, request, readState);
    long revision = readState.readRevision(request.getRevision());
    long count = count(readState, KeyRange.of(request.getKey(), request.getRangeEnd()), revision);
    if (request.getCountOnly()) {
      // The index has the number of keys at the newest revision.
      limit.look(revision == readState.revision() ? 0 : count);
      return;
    }
    boolean filtered = range.isFiltered();
    limit.look(range.stopsEarly() && !filtered ? Math.min(count, range.limit()) : count);
    if (!filtered) {
      // Too many key-values are rejected before they are collected.
      limit.read(range.sortsByValue() ? count : Math.min(count, range.limit()), 0);
    }
    boolean noValue = request.getKeysOnly() && !range.sortsByValue();
    range.detach();
    range.forEachRead((key, keyRevision) ->
        limit.read(filtered ? 1 : 0, noValue ? key.length : keyRevision.bytes()));
  }

  static ResponseHeader header(long revision) {
    return ResponseHeader.newBuilder().setRevision(revision).build();
  }

  static long count(ReadState readState, KeyRange range, long revision) {
    return RangeSelection.count(readState.index(), range, revision);
  }

  /// The key-value of a key, without its value if only keys are asked for.
  static KeyValue pair(ReadState readState, byte[] key, KeyRevision keyRevision, boolean keysOnly) {
    return keysOnly
        ? RangeSelection.withoutValue(key, keyRevision)
        : readState.keyValue(key, keyRevision);
  }
}
