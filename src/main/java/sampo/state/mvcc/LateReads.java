package sampo.state.mvcc;

import com.google.protobuf.Message;
import java.util.List;
import sampo.etcd.KeyRange;
import sampo.etcd.etcdserverpb.DeleteRangeResponse;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RangeResponse;
import sampo.etcd.etcdserverpb.ResponseOp;
import sampo.etcd.etcdserverpb.TxnResponse;
import sampo.raft.proposal.PartialResponse;

/// The response to a transaction or deletion whose large ranges are read after its batch has been
/// committed, so that later entries do not wait for them. Each range has the index as its operation
/// saw it, so the result is the same as if it had been read at once. Immutable.
public final class LateReads implements PartialResponse {

  /// A range that is still to be read.
  ///
  /// @param placeholder the instance that stands for it in the outline: an empty [RangeResponse],
  ///   or a [DeleteRangeResponse] without its previous key-values
  record Range(Message placeholder, ReadState state, RangeRequest request) {}

  /// The keys and bytes that the applier may still read itself for one proposal.
  static final class Allowance {
    private static final long KEYS = 256;
    private static final long BYTES = 256 << 10;

    private final boolean isRecorded;
    private long keys = KEYS;
    private long bytes = BYTES;

    /// @param isRecorded whether a small response is recorded in the store. All members must then
    ///   record the same, so only a range with more than [#KEYS] key-values is left for later.
    Allowance(boolean isRecorded) {
      this.isRecorded = isRecorded;
    }

    /// Lowers the number of keys that are left.
    Allowance withKeys(long left) {
      keys = left;
      return this;
    }

    /// Whether a range is left for later; otherwise it is deducted. Takes logarithmic time.
    boolean defers(ReadState state, RangeRequest request) {
      var range = KeyRange.of(request.getKey(), request.getRangeEnd());
      var span = range.toSpan();
      long count = RangeRead.count(state, range, state.revision());
      long shown = request.getLimit() > 0 ? Math.min(count, request.getLimit()) : count;
      boolean isPlain = request.getRevision() <= 0 && !isFiltered(request);
      if (isRecorded || span.isEmpty() || (request.getCountOnly() && isPlain)) {
        return isPlain && !request.getCountOnly() && shown > KEYS;
      }
      boolean stopsAtLimit = isPlain && request.getSortTarget() == RangeRequest.SortTarget.KEY;
      long visited = stopsAtLimit ? shown : count;
      long read = request.getKeysOnly() && stopsAtLimit ? 0 : bytes(state, range, visited, count);
      if (visited > keys || read > bytes) {
        return true;
      }
      keys -= visited;
      bytes -= read;
      return false;
    }

    private static boolean isFiltered(RangeRequest request) {
      return (request.getMinModRevision()
              | request.getMaxModRevision()
              | request.getMinCreateRevision()
              | request.getMaxCreateRevision())
          != 0;
    }

    /// An estimate of the bytes of some of the keys of a range. That of several keys includes their
    /// older revisions.
    private static long bytes(ReadState state, KeyRange range, long some, long count) {
      if (range instanceof KeyRange.OneKey(var key)) {
        var history = state.index().get(key.toByteArray());
        return history == null ? 0 : history.get(history.size() - 1).bytes();
      }
      var span = range.toSpan();
      long all = state.index().bytes(span.fromBytes(), span.toBytes());
      return some == count ? all : all / count * some;
    }
  }

  private final Message outline;
  private final List<Range> ranges;

  LateReads(Message outline, List<Range> ranges) {
    this.outline = outline;
    this.ranges = ranges;
  }

  /// The response with placeholders.
  public Message outline() {
    return outline;
  }

  List<Range> ranges() {
    return ranges;
  }

  @Override
  public Message readNow() {
    return outline instanceof TxnResponse txn ? fill(txn) : fill((DeleteRangeResponse) outline);
  }

  private TxnResponse fill(TxnResponse txn) {
    var filled = txn.toBuilder().clearResponses();
    for (var op : txn.getResponsesList()) {
      var one = ResponseOp.newBuilder();
      filled.addResponses(
          switch (op.getResponseCase()) {
            case RESPONSE_RANGE ->
                one.setResponseRange(read(op.getResponseRange(), op.getResponseRange())).build();
            case RESPONSE_DELETE_RANGE ->
                one.setResponseDeleteRange(fill(op.getResponseDeleteRange())).build();
            case RESPONSE_TXN -> one.setResponseTxn(fill(op.getResponseTxn())).build();
            case RESPONSE_PUT, RESPONSE_NOT_SET -> op;
          });
    }
    return filled.build();
  }

  private DeleteRangeResponse fill(DeleteRangeResponse delete) {
    var previous = read(delete, RangeResponse.getDefaultInstance());
    return delete.toBuilder().addAllPrevKvs(previous.getKvsList()).build();
  }

  @SuppressWarnings("ReferenceEquality") // placeholders are equal to each other
  private RangeResponse read(Message placeholder, RangeResponse otherwise) {
    for (var range : ranges) {
      if (range.placeholder() == placeholder) {
        return RangeRead.run(range.state(), range.request());
      }
    }
    return otherwise;
  }
}
