package sampo.state.mvcc;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import sampo.etcd.EtcdError;
import sampo.etcd.KeyRange;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RangeResponse;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.ResponseOp;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.etcd.etcdserverpb.TxnResponse;
import sampo.etcd.mvccpb.KeyValue;
import sampo.raft.Lineage;
import sampo.state.mvcc.index.KeyHistory;
import sampo.state.mvcc.index.KeyRevision;
import sampo.state.mvcc.read.CurrentKeys;
import sampo.state.mvcc.read.OldRevisions;
import sampo.state.mvcc.read.RangeSelection;
import sampo.state.mvcc.read.Resource;
import sampo.state.mvcc.read.StoreRead;
import sampo.storage.Backend;

/// A read-only view of the store after one commit. It executes the requests of clients on a
/// [CommittedState]. Immutable and thread-safe: readers take no locks and do not block writes.
/// Values are read from disk when they are needed.
///
/// A compaction can delete rows that a running read still needs. A read of the current revision
/// then restarts on the newest view. A read of a given revision fails with COMPACTED.
public final class View {

  private final Store store;
  private final CommittedState state;

  View(Store store, CommittedState state) {
    this.store = store;
    this.state = state;
  }

  /// The newest revision; 1 in a new store.
  public long revision() {
    return state.revision();
  }

  /// The revision of the last compaction, which is the oldest that can be read; -1 before the first
  /// compaction.
  public long compactRevision() {
    return state.compactRevision();
  }

  /// The index of the last Raft entry that is applied in this view; 0 in a new store.
  public long appliedIndex() {
    return state.head().appliedIndex();
  }

  /// The term of that entry; 0 in a new store.
  public long appliedTerm() {
    return state.head().appliedTerm();
  }

  /// The bytes of all revisions on disk: the readable ones, and the compacted ones that are not yet
  /// removed.
  public long liveBytes() {
    return state.index().weight;
  }

  /// The approximate memory of the index of keys and their revisions, in bytes.
  public long indexBytes() {
    return state.index().memory;
  }

  /// The sizes of the keys without their history.
  public CurrentKeys current() {
    return new CurrentKeys(state.index());
  }

  /// As [OldRevisions#thatFree].
  public long revisionThatFrees(Resource resource, double share) {
    return OldRevisions.thatFree(state.index(), compactRevision(), revision(), resource, share);
  }

  /// The times at which revisions were written, also those after this view.
  public RevisionTimes times() {
    return store.times();
  }

  /// The number of keys that exist.
  public long keys() {
    return state.index().count(null, null, revision());
  }

  /// As [Store#lineage].
  public Lineage lineage() {
    return store.lineage();
  }

  /// The part of [#indexBytes] that objects take now, without the reserve for deletions.
  public long retainedIndexBytes() {
    return state.index().retainedMemory();
  }

  CommittedState state() {
    return state;
  }

  /// Executes a range request.
  ///
  /// Fails with COMPACTED and FUTURE_REVISION.
  public RangeResponse range(RangeRequest request) {
    return read(request.getRevision() > 0, committed -> RangeRead.run(committed, request));
  }

  /// A range or a transaction without writes, before it is read. Its reads fail with COMPACTED and
  /// FUTURE_REVISION.
  ///
  /// @param <R> the response
  public static final class Query<R> {
    private final BiFunction<ReadState, Runnable, StoreRead<R>> begin;

    private Query(BiFunction<ReadState, Runnable, StoreRead<R>> begin) {
      this.begin = begin;
    }

    public static Query<RangeResponse> of(RangeRequest request) {
      return new Query<>((state, close) ->
          new StoreRead<>(List.of(RangeRead.select(state, request, state)), List::getFirst, close));
    }

    public static Query<TxnResponse> of(TxnRequest request) {
      return new Query<>((state, close) -> begin(state, request, close));
    }
  }

  /// The response to a query; null if it needs more than a number of keys or bytes.
  public <R> @Nullable R readSmall(Query<R> query, int maxKeys, long maxBytes) {
    return this.<@Nullable R>read(
        false, committed -> query.begin.apply(committed, () -> {}).small(maxKeys, maxBytes));
  }

  /// Begins a read in slices, which no compaction affects until it is closed.
  ///
  /// @return null if a compaction has overtaken this view, so that the caller needs a newer one
  public <R> @Nullable StoreRead<R> tryOpen(Query<R> query) {
    var pinned = store.pin(state);
    if (pinned == null) {
      return null;
    }
    try {
      return query.begin.apply(pinned, pinned::close);
    } catch (RuntimeException | Error failed) {
      pinned.close();
      throw failed;
    }
  }

  /// The key-value pair that a key had before a store revision; null if the key did not exist, or
  /// if a compaction has removed the pair.
  public @Nullable KeyValue previous(ByteString key, long revision) {
    KeyHistory history = state.index().get(key.toByteArray());
    KeyRevision before = history == null ? null : history.at(revision - 1);
    if (before == null) {
      return null;
    }
    KeyValue pair = store.values().get(before);
    if (pair == null && before.main() > store.view().compactRevision()) {
      throw store.damaged("revision " + before.main() + " has lost its row");
    }
    return pair;
  }

  /// The bytes of all revisions on disk of some keys. Takes logarithmic time.
  public long bytes(KeyRange keys) {
    var span = keys.toSpan();
    return span.isEmpty() ? 0 : state.index().bytes(span.fromBytes(), span.toBytes());
  }

  /// A revision of a key.
  ///
  /// @param version the number of writes since the key was created; 0 if the key was deleted
  /// @param bytes the size of its row, key and value
  public record Written(long revision, long version, int bytes) {}

  /// The revisions of a key that no compaction has removed, the newest first.
  ///
  /// @param most the maximum number
  public List<Written> history(ByteString key, int most) {
    KeyHistory history = state.index().get(key.toByteArray());
    int size = history == null ? 0 : history.size();
    var all = new ArrayList<Written>();
    for (int i = size - 1; history != null && i >= 0 && all.size() < most; i--) {
      var one = history.get(i);
      all.add(new Written(one.main(), one.version(), one.bytes()));
    }
    return all;
  }

  /// Visits the keys that are deleted or have several revisions, each with its newest revision, in
  /// key order and while the visitor returns true. Reads only the index.
  public void keysWithHistory(KeyRange keys, BiPredicate<ByteString, Written> visitor) {
    var span = keys.toSpan();
    byte[] to = span.toBytes();
    var _ =
        state
            .index()
            .ascendCompactable(
                span.fromBytes(),
                (key, history) -> {
                  if (to != null && Arrays.compareUnsigned(key, to) >= 0) {
                    return false;
                  }
                  var last = history.get(history.size() - 1);
                  return (history.size() == 1 && !last.isTombstone())
                      || visitor.test(
                          ByteString.copyFrom(key),
                          new Written(last.main(), last.version(), last.bytes()));
                });
  }

  /// Receives the keys that have a lease.
  @FunctionalInterface
  public interface LeasedKeys {
    /// @param key must not be modified
    /// @param lease the id of its lease
    void visit(byte[] key, long lease);
  }

  /// Visits the keys that have a lease, in key order. Scans the whole index, but reads no values.
  public void leasedKeys(LeasedKeys visitor) {
    state
        .index()
        .scan(
            null,
            null,
            revision(),
            false,
            at -> {
              if (at.lease() != 0) {
                visitor.visit(at.key(), at.lease());
              }
              return true;
            });
  }

  /// A checksum of all revisions of all keys up to `revision`; 0 stands for the current one. Reads
  /// all rows.
  ///
  /// Fails with COMPACTED and FUTURE_REVISION.
  public KeyHash hash(long revision) {
    return hash(revision, Throttle.FULL);
  }

  /// As [#hash(long)], but slowed down by `throttle`.
  public KeyHash hash(long revision, Throttle throttle) {
    return read(false, committed -> hash(committed, committed.readRevision(revision), throttle));
  }

  private KeyHash hash(CommittedState committed, long revision, Throttle throttle) {
    try (var rows = store.cursor()) {
      if (store.view().compactRevision() > committed.compactRevision()) {
        // Rows may have been deleted before the cursor was opened.
        throw new CommittedState.CompactedDuringRead();
      }
      return KeyHash.of(committed, revision, rows, throttle);
    }
  }

  /// A checksum of all keys and tables. Reads all rows.
  public int hashOfAll() {
    var keys = hash(0);
    var crc = new CRC32C();
    crc.update(ByteBuffer.allocate(Integer.BYTES).putInt(keys.hash()).flip());
    try (Backend.Cursor rows = store.cursor()) {
      rows.seek(RowKey.FIRST_TABLE);
      rows.visit((row, value) -> {
        crc.update(row);
        crc.update(value);
        return true;
      });
    }
    return (int) crc.getValue();
  }

  /// Executes a read. If a compaction has removed rows that it needs, the read restarts on the
  /// newest state.
  ///
  /// @param fixed whether the request names a revision; it then fails instead
  private <T extends @Nullable Object> T read(boolean fixed, Function<CommittedState, T> read) {
    CommittedState committed = state;
    while (true) {
      try {
        return read.apply(committed);
      } catch (CommittedState.CompactedDuringRead _) {
        if (fixed) {
          throw EtcdError.COMPACTED.exception();
        }
        committed = store.view().state();
      }
    }
  }

  private static StoreRead<TxnResponse> begin(ReadState state, TxnRequest request, Runnable close) {
    TxnPlan plan = TxnPlan.of(state, request, new ReadLimit());
    plan.check(state, LeaseCheck.NONE);
    var ranges = new ArrayList<RangeSelection>();
    select(state, plan, ranges);
    return new StoreRead<>(
        ranges,
        responses -> {
          var each = responses.iterator();
          return new TxnRun(_ -> ResponseOp.newBuilder().setResponseRange(each.next()).build())
              .run(plan)
              .setHeader(RangeRead.header(state.revision()))
              .build();
        },
        close);
  }

  private static void select(ReadState state, TxnPlan plan, List<RangeSelection> ranges) {
    var nested = plan.nested().iterator();
    for (RequestOp operation : plan.operations()) {
      switch (operation.getRequestCase()) {
        case REQUEST_RANGE ->
            ranges.add(RangeRead.select(state, operation.getRequestRange(), state));
        case REQUEST_TXN -> select(state, nested.next(), ranges);
        case REQUEST_PUT, REQUEST_DELETE_RANGE, REQUEST_NOT_SET ->
            throw new IllegalArgumentException("not read-only: " + operation.getRequestCase());
      }
    }
  }
}
