package sampo.state.mvcc;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import sampo.history.OpenMark;
import sampo.raft.Lineage;
import sampo.raft.TermMarks;
import sampo.state.mvcc.index.IndexEdit;
import sampo.state.mvcc.read.RowPins;
import sampo.storage.Backend;
import sampo.storage.BackendException;
import sampo.storage.Crc32cDigest;

/// The key-value store: etcd's key space with all its revisions since the last compaction.
///
/// One thread at a time may call [#begin], [#compactSlice], [#sync] and [#close]. [#view] is
/// thread-safe. A new store is at revision 1 and has no keys.
public final class Store implements AutoCloseable {

  /// The maximum size of the files that [#defragment] compacts in one step, in bytes, if they have
  /// more than one revision. [#close] waits for at most one step.
  private static final long DEFRAGMENT_STEP_BYTES = 32 << 20;

  private final Backend backend;
  private final ValueCache values;
  private final RowPins pins;
  private final LeaseCheck leases;
  private final CompactionSweep sweep = new CompactionSweep();
  private final EventLog events;
  private final RevisionTimes times;
  private final StoreTail tail;
  private final long maxIndexBytes;

  /// The head of the last synced write. After a crash of the machine the store recovers to this
  /// head or to a later one.
  private StoreHead durable;

  private volatile View view;
  private volatile Lineage lineage = Lineage.NONE;
  private volatile TermMarks termMarks = TermMarks.NONE;
  private volatile long lastProposalIndex;

  /// See [#removableRevision].
  private volatile long removable;

  /// The revision of the last compaction whose rows are all removed.
  private volatile long swept = Long.MIN_VALUE;

  private final AtomicLong removedRevisions = new AtomicLong();
  private final AtomicLong removedBytes = new AtomicLong();

  private Store(
      Backend backend,
      StoreLimits limits,
      LeaseCheck leases,
      @Nullable IndexCheckpoint checkpoint) {
    this.backend = backend;
    this.values = new ValueCache(backend, limits.valueCacheBytes());
    this.pins = new RowPins(backend);
    this.leases = leases;
    this.maxIndexBytes = limits.indexBytes();
    var room = new IndexLoader.Room(maxIndexBytes, () -> leases.storedMemory(backend));
    Recovery recovery = Recovery.of(backend, checkpoint, room);
    this.durable = recovery.durable();
    this.view = new View(this, new CommittedState(this, recovery.index(), recovery.head()));
    this.removable = view.compactRevision();
    this.events = new EventLog(limits.eventLogBytes(), view.revision());
    this.tail = new StoreTail(backend, recovery.head());
    readLineage();
    this.lastProposalIndex = recovery.head().appliedIndex();
    this.times = new RevisionTimes(backend, () -> view.revision());
  }

  /// Opens the store in `backend`. Puts with a lease fail, because there are no leases.
  public static Store open(Backend backend, StoreLimits limits) {
    return open(backend, limits, LeaseCheck.NONE);
  }

  /// Opens the store in `backend` and builds the index by reading all rows. [#close] closes the
  /// backend too.
  ///
  /// @throws BackendException if the rows are damaged or of another version
  public static Store open(Backend backend, StoreLimits limits, LeaseCheck leases) {
    return new Store(backend, limits, leases, null);
  }

  /// Opens the store in `backend`. If the checkpoint of the index is usable, only newer rows are
  /// read.
  ///
  /// @throws BackendException if the rows are damaged or of another version
  public static Store open(
      Backend backend, StoreLimits limits, LeaseCheck leases, IndexCheckpoint checkpoint) {
    return new Store(backend, limits, leases, checkpoint);
  }

  /// The index of the last Raft entry that is applied to the store; 0 in a new store.
  public long appliedIndex() {
    return view.appliedIndex();
  }

  /// The term of that entry; 0 in a new store.
  public long appliedTerm() {
    return view.appliedTerm();
  }

  /// The last entry that was applied to a store when another member sent it.
  public record Installed(long index, long term) {

    static Installed of(StoreHead head) {
      return new Installed(head.appliedIndex(), head.appliedTerm());
    }
  }

  /// The entry up to which the store was received from another member; null if this member has
  /// applied all entries itself. The log of this member may begin after that entry.
  public @Nullable Installed installedAt() {
    byte[] row = backend.get(RowKey.INSTALLED);
    return row == null ? null : Installed.of(StoreHead.of(row));
  }

  /// Whether nothing was applied since the store was received from another member. The log of this
  /// member may then end before the applied entry.
  public boolean isAsInstalled() {
    return new Installed(appliedIndex(), appliedTerm()).equals(installedAt());
  }

  /// The state after the last commit. Never blocks.
  public View view() {
    return view;
  }

  /// The bytes that the index leaves of [StoreLimits#indexBytes].
  public long spareIndexBytes() {
    return maxIndexBytes - view.retainedIndexBytes();
  }

  /// Frees the cached values that nobody has read since the third call before this one.
  /// Thread-safe.
  public void ageValueCache() {
    values.age();
  }

  ValueCache values() {
    return values;
  }

  /// Keeps the rows of a state readable until the result is closed. Thread-safe.
  ///
  /// @return null if a later compaction may have deleted some already
  @Nullable PinnedState pin(CommittedState state) {
    var pinned = pinUnswept(state);
    if (view.compactRevision() > state.compactRevision()) {
      pinned.close();
      return null;
    }
    return pinned;
  }

  /// As [#pin], for a state since which [#compactSlice] has not been called.
  PinnedState pinUnswept(CommittedState state) {
    return new PinnedState(this, state, pins.pin(state.compactRevision()));
  }

  /// Begins a batch. A batch that is not committed has no effect. Of several batches that are open
  /// at the same time only one can be committed.
  public Batch begin() {
    return new Batch(this, view.state(), leases);
  }

  /// Writes the rows of a batch together with the new head, and publishes the new state.
  void commit(
      CommittedState base, CommittedState next, Backend.Rows rows, OpenMark time, boolean sync) {
    if (base != view.state()) {
      throw new IllegalStateException("another batch or slice was written since this one began");
    }
    StoreHead head = next.head();
    if (head.appliedIndex() < appliedIndex()) {
      throw new IllegalArgumentException(
          "applied index " + head.appliedIndex() + " after " + appliedIndex());
    }
    Backend.Rows withHead =
        sink -> {
          rows.into(sink);
          sink.put(RowKey.HEAD, head.toBytes());
          if (sync) {
            sink.put(RowKey.DURABLE, head.toBytes());
          }
        };
    backend.write(withHead, sync);
    durable = sync ? head : durable;
    times.publish(time);
    view = new View(this, next);
  }

  /// The times at which revisions were written.
  public RevisionTimes times() {
    return times;
  }

  /// The identity of the data. It is at least as new as any state that was read before.
  /// Thread-safe.
  public Lineage lineage() {
    return lineage;
  }

  /// To be called before the batch is written. Its entries are committed, so they are the store's
  /// lineage even if the write fails.
  void publish(Lineage next, TermMarks marks) {
    lineage = next;
    termMarks = marks;
  }

  /// The marks of the applied terms. Thread-safe.
  public TermMarks termMarks() {
    return termMarks;
  }

  /// The index after which any state that was read before has only no-op entries. Thread-safe.
  public long lastProposalIndex() {
    return lastProposalIndex;
  }

  /// To be called before the batch of the entry is written.
  void noteProposal(long index) {
    lastProposalIndex = index;
  }

  private void readLineage() {
    byte[] row = backend.get(RowKey.LINEAGE);
    try {
      var bytes = row == null ? ByteString.EMPTY : ByteString.copyFrom(row);
      publish(Lineage.of(bytes), TermMarks.atEndOf(bytes));
    } catch (IOException unreadable) {
      throw damaged("the row of the lineage is unreadable");
    }
  }

  /// The changes for the archive.
  public StoreTail tail() {
    return tail;
  }

  /// The log of the newest events.
  public EventLog events() {
    return events;
  }

  /// Reads the events of the revisions `from` to `to` from disk, until a bound is reached.
  /// Thread-safe.
  ///
  /// @param to a published revision, not below `from`
  public EventHistory readEvents(long from, long to, EventHistory.Bounds bounds) {
    EventScan scan = new EventScan(from, to, bounds);
    backend.scan(RowKey.of(from), scan);
    // This check comes last, because the revision rises before the first of its rows is deleted.
    long compacted = removable;
    if (from < compacted) {
      return new EventHistory.Compacted();
    }
    EventHistory.Window window = scan.window();
    if (scan.missing() > Math.max(0, compacted)) {
      throw damaged("revision " + scan.missing() + " has lost its rows");
    }
    return window;
  }

  /// Reports that rows are missing or cannot be what was written.
  BackendException damaged(String what) {
    return backend.damaged(what);
  }

  /// A row of one of the small tables that are kept beside the keys, for example of leases and
  /// alarms.
  public record Row(ByteString key, ByteString value) {}

  /// The committed rows of a table, in key order. A table that was never written is empty.
  public List<Row> rows(String table) {
    return rows(backend, table);
  }

  /// The rows of a table, without the cost of opening the store.
  public static List<Row> rows(Backend backend, String table) {
    List<Row> rows = new ArrayList<>();
    visitRows(backend, table, rows::add);
    return rows;
  }

  /// As [#rows(String)], for a table that may be too large for a list.
  public void visitRows(String table, Consumer<Row> visitor) {
    visitRows(backend, table, visitor);
  }

  /// The same without the cost of opening the store.
  public static void visitRows(Backend backend, String table, Consumer<Row> visitor) {
    byte[] prefix = RowKey.table(table);
    backend.scan(
        prefix,
        (key, value) -> {
          boolean inTable =
              key.length >= prefix.length
                  && Arrays.equals(key, 0, prefix.length, prefix, 0, prefix.length);
          if (inTable) {
            ByteString name = ByteString.copyFrom(key, prefix.length, key.length - prefix.length);
            visitor.accept(new Row(name, ByteString.copyFrom(value)));
          }
          return inTable;
        });
  }

  /// Removes up to about `maxRows` compacted revisions from the index and the disk. To be called
  /// between two batches, with a number small enough that writes do not wait long.
  ///
  /// @return whether there may be more to remove
  public boolean compactSlice(int maxRows) {
    CommittedState before = view.state();
    if (before.compactRevision() > durable.compactRevision()) {
      // Without this sync a crash could restore an older compaction revision whose rows are already
      // deleted.
      sync();
    }
    if (removable < before.compactRevision()) {
      long unneeded = Math.min(before.compactRevision(), events.firstSpared() - 1);
      // Each step begins the sweep again, so it follows a watcher only after it has ended.
      if (unneeded == before.compactRevision() || swept == removable) {
        allowRemoval(unneeded);
      }
    }
    CompactionSweep.Slice slice = sweep.next(before.index(), removable, maxRows);
    int removed = slice.trims().stream().mapToInt(CompactionSweep.Trim::count).sum();
    removedRevisions.addAndGet(removed);
    if (!slice.trims().isEmpty()) {
      pins.beforeDeletion(before.compactRevision());
      IndexEdit index = new IndexEdit(before.index());
      slice.trim(index);
      CommittedState next = new CommittedState(this, index.root(), before.head());
      removedBytes.addAndGet(before.index().weight - next.index().weight);
      commit(before, next, slice::deleteRows, times.newest(), slice.endsWithinKey());
    }
    boolean hasMore = sweep.done(slice);
    swept = hasMore ? swept : removable;
    return hasMore;
  }

  /// Lets [#compactSlice] remove the rows of a published compaction, whatever watchers need.
  void allowRemoval(long compactRevision) {
    if (compactRevision > removable) {
      events.reloadBefore(compactRevision, this);
      removable = compactRevision;
    }
  }

  /// The revision from which all events can be read. It is that of the last compaction, or an
  /// earlier one while watchers are [spared][EventLog#spareWatchersAfter]. Thread-safe.
  public long removableRevision() {
    return removable;
  }

  /// The revision of the last compaction whose rows are all removed. Thread-safe.
  public long sweptRevision() {
    return swept;
  }

  /// The number of revisions that compactions have removed since the store was opened. Thread-safe.
  public long removedRevisions() {
    return removedRevisions.get();
  }

  /// The bytes of these revisions. Thread-safe.
  public long removedBytes() {
    return removedBytes.get();
  }

  /// A cursor over a consistent state of all rows. Thread-safe.
  Backend.Cursor cursor() {
    return backend.cursor();
  }

  /// Reads all rows, and fails if one is damaged or missing. Thread-safe. Takes long.
  ///
  /// @param throttle slows the scan down
  public void verify(Throttle throttle) {
    new StoreScan(this, backend).run(throttle);
  }

  /// The current state with all rows. Thread-safe.
  public StoreImage image() {
    return StoreImage.of(this);
  }

  /// Begins to copy the current state for another member, which reads it with [BackupStream].
  /// Thread-safe. Close it soon: until then it keeps deleted rows on disk.
  public BackupSource snapshot() {
    return new BackupSource(backend.cursor(), new Crc32cDigest());
  }

  /// Frees the disk space of deleted rows, as etcd's Defragment does. Thread-safe. Takes long;
  /// reads and writes continue.
  ///
  /// @param last the last revision whose rows are looked at
  /// @param throttle slows the work down
  public void defragment(long last, Throttle throttle) {
    defragment(0, last, throttle);
  }

  private void defragment(long first, long last, Throttle throttle) {
    if (first < last && fileBytes(first, last) > DEFRAGMENT_STEP_BYTES) {
      long middle = first + (last - first) / 2;
      defragment(first, middle, throttle);
      defragment(middle + 1, last, throttle);
    } else {
      long began = System.nanoTime();
      backend.compact(RowKey.of(first), RowKey.of(last + 1));
      throttle.rest(System.nanoTime() - began);
    }
  }

  /// The approximate size of the files of some revisions, in bytes, with the deleted rows that
  /// still need disk space.
  public long fileBytes(long first, long last) {
    return backend.fileBytes(RowKey.of(first), RowKey.of(last + 1));
  }

  /// Makes all commits so far survive a crash of the machine.
  public void sync() {
    StoreHead head = view.state().head();
    if (!head.equals(durable)) {
      backend.write(sink -> sink.put(RowKey.DURABLE, head.toBytes()), true);
      durable = head;
    }
  }

  @Override
  public void close() {
    backend.close();
  }
}
