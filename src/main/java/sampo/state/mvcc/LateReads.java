package sampo.state.mvcc;

import com.google.protobuf.Message;
import java.util.IdentityHashMap;
import java.util.List;
import sampo.etcd.KeyRange;
import sampo.etcd.etcdserverpb.DeleteRangeResponse;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RangeResponse;
import sampo.etcd.etcdserverpb.TxnResponse;
import sampo.raft.proposal.PartialResponse;
import sampo.state.mvcc.read.StoreRead;

/// The response to a transaction or deletion whose large ranges are read after its batch has been
/// committed, so that later entries do not wait for them. Each range has the index as its operation
/// saw it, so the result is the same as if it had been read at once. Immutable.
public final class LateReads implements PartialResponse {

  /// A range that is still to be read.
  ///
  /// @param placeholder the instance that stands for it in the outline: an empty [RangeResponse],
  ///   or a [DeleteRangeResponse] without its previous key-values
  record Range(Message placeholder, CommittedState state, RangeRequest request) {}

  /// The keys and bytes that the applier may still read itself for one proposal.
  static final class Allowance {
    private static final long KEYS = 256;
    private static final long BYTES = 256 << 10;

    private final boolean isRecorded;
    private long keys;
    private long bytes = BYTES;

    /// @param isRecorded whether a small response is recorded in the store. All members must then
    ///   record the same, so only a range with more than [#KEYS] key-values is left for later.
    Allowance(boolean isRecorded) {
      this(isRecorded, KEYS);
    }

    Allowance(boolean isRecorded, long keys) {
      this.isRecorded = isRecorded;
      this.keys = keys;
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

  private final Store store;
  private final Message outline;
  private final List<Range> ranges;

  /// @param ranges at least one, in the order of their placeholders
  LateReads(Store store, Message outline, List<Range> ranges) {
    this.store = store;
    this.outline = outline;
    this.ranges = ranges;
  }

  /// Begins the read, which no compaction affects until it is closed. To be called on the applier's
  /// thread after the commit, before it removes compacted revisions.
  public StoreRead<Message> open() {
    var rows = store.pinUnswept(ranges.getFirst().state());
    try {
      var selections =
          ranges.stream().map(one -> RangeRead.select(one.state(), one.request(), rows)).toList();
      return new StoreRead<>(selections, this::fill, rows::close);
    } catch (RuntimeException | Error failed) {
      rows.close();
      throw failed;
    }
  }

  private Message fill(List<RangeResponse> responses) {
    // By identity, because placeholders are equal to each other.
    var read = new IdentityHashMap<Message, RangeResponse>();
    for (int i = 0; i < ranges.size(); i++) {
      read.put(ranges.get(i).placeholder(), responses.get(i));
    }
    return outline instanceof TxnResponse txn
        ? fill(txn, read)
        : fill((DeleteRangeResponse) outline, read);
  }

  private static TxnResponse fill(TxnResponse txn, IdentityHashMap<Message, RangeResponse> read) {
    var filled = txn.toBuilder().clearResponses();
    for (var op : txn.getResponsesList()) {
      var one = op.toBuilder();
      filled.addResponses(
          switch (op.getResponseCase()) {
            case RESPONSE_RANGE ->
                one.setResponseRange(
                    read.getOrDefault(op.getResponseRange(), op.getResponseRange()));
            case RESPONSE_DELETE_RANGE ->
                one.setResponseDeleteRange(fill(op.getResponseDeleteRange(), read));
            case RESPONSE_TXN -> one.setResponseTxn(fill(op.getResponseTxn(), read));
            case RESPONSE_PUT, RESPONSE_NOT_SET -> one;
          });
    }
    return filled.build();
  }

  private static DeleteRangeResponse fill(
      DeleteRangeResponse delete, IdentityHashMap<Message, RangeResponse> read) {
    var previous = read.get(delete);
    return previous == null
        ? delete
        : delete.toBuilder().addAllPrevKvs(previous.getKvsList()).build();
  }

  @Override
  public Message readNow() {
    try (var read = open()) {
      return read.whole();
    }
  }
}
