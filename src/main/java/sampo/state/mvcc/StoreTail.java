package sampo.state.mvcc;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import sampo.storage.Backend;

/// Keeps the changes of a store readable for one follower of them, the archive, without ever making
/// the applier wait. Thread-safe.
///
/// - Revisions are read from the store's rows. If a compaction passes unread ones, a cursor pins
///   them, for a limited time.
/// - Tables have no history, so their changes wait in limited memory.
///
/// Beyond these limits changes are dropped, and the next [Cut] says so.
public final class StoreTail {

  /// The name under which a compaction appears as a [TableChange]. The key is empty, and the value
  /// is the compact revision as in [RowKey#ofId(long)].
  public static final String COMPACTION = "compaction";

  /// How long a cursor may keep compacted rows on disk.
  public static final Duration MAX_PIN_AGE = Duration.ofMinutes(1);

  private static final int MAX_PINS = 64;
  private static final long MAX_CHANGE_BYTES = 8 << 20;

  /// A state of the store between two batches.
  ///
  /// @param index the last applied entry of the log
  public record Position(long index, long revision) {}

  /// A change of a row of a table.
  ///
  /// @param index the last entry of its batch
  /// @param revision the store revision at which it was applied
  /// @param millis the time of its entry since the epoch; 0 if unknown
  /// @param value null for a deletion
  public record TableChange(
      long index,
      long revision,
      long millis,
      String table,
      ByteString key,
      @Nullable ByteString value) {

    TableChange at(long newIndex, long newMillis) {
      return new TableChange(newIndex, revision, newMillis, table, key, value);
    }

    private long bytes() {
      return 128L + key.size() + (value == null ? 0 : value.size());
    }
  }

  private final Backend backend;
  private final Deque<Cut> pins = new ArrayDeque<>();
  private final Deque<TableChange> changes = new ArrayDeque<>();
  private long changeBytes;

  /// The followed tables; null while nobody follows.
  private @Nullable Set<String> tables;

  private LongSupplier nanos = System::nanoTime;
  private StoreHead head;

  /// [#changes] has all changes of the entries after this one.
  private long completeAfter;

  /// The revision up to which rows are archived or pinned.
  private long safe;

  /// The revision up to which rows are archived.
  private long archived;

  /// The revision for which a compaction waits.
  private long awaited;

  private volatile LongSupplier restorable = () -> Long.MAX_VALUE;

  StoreTail(Backend backend, StoreHead head) {
    this.backend = backend;
    this.head = head;
  }

  /// Begins to keep changes. The first cut is the current state.
  public synchronized void start(Set<String> followed, LongSupplier nanoTime) {
    stop();
    tables = followed;
    nanos = nanoTime;
    completeAfter = head.appliedIndex();
    pin(0);
  }

  /// Releases everything that is kept.
  public synchronized void stop() {
    tables = null;
    dropPins();
    dropChanges(Long.MAX_VALUE);
  }

  /// Gives up the compacted rows that are not read yet, because their disk space is needed.
  public synchronized void dropPins() {
    while (!pins.isEmpty()) {
      pins.remove().unpin();
    }
  }

  /// To be called after each batch, before rows that it has compacted are deleted.
  synchronized void committed(StoreHead next, List<TableChange> changed) {
    StoreHead before = head;
    head = next;
    if (tables == null) {
      return;
    }
    for (TableChange change : changed) {
      if (tables.contains(change.table()) || change.table().equals(COMPACTION)) {
        changes.add(change.at(next.appliedIndex(), change.millis()));
        changeBytes += change.bytes();
      }
    }
    if (changeBytes > MAX_CHANGE_BYTES) {
      dropChanges(next.appliedIndex());
    }
    while (!pins.isEmpty() && nanos.getAsLong() - pins.element().since > MAX_PIN_AGE.toNanos()) {
      pins.remove().unpin();
    }
    if (next.compactRevision() > Math.max(before.compactRevision(), safe + 1)
        && pins.size() < MAX_PINS) {
      pin(before.compactRevision());
    }
  }

  /// @param swept the last compaction whose rows may be deleted; 0 for that of the cursor
  private void pin(long swept) {
    var cut = new Cut(backend.cursor(), swept, true);
    pins.add(cut);
    safe = cut.position().revision();
  }

  private void dropChanges(long upTo) {
    while (!changes.isEmpty() && changes.element().index() <= upTo) {
      changeBytes -= changes.remove().bytes();
    }
    completeAfter = Math.max(completeAfter, upTo);
  }

  /// Asks for the changes up to a revision to be archived soon.
  public synchronized void expedite(long revision) {
    awaited = revision;
  }

  /// Sets the source of [#restorable]. The changes that were read do not tell it: they restore
  /// nothing without a backup before them.
  public void restoresUpTo(LongSupplier revision) {
    restorable = revision;
  }

  /// The newest revision up to which the archive restores all revisions of the store; the greatest
  /// number if there is no archive.
  public long restorable() {
    return restorable.getAsLong();
  }

  /// Whether changes may be dropped, or a compaction waits, unless they are read soon.
  public synchronized boolean isUrgent() {
    return !pins.isEmpty() || changeBytes > MAX_CHANGE_BYTES / 2 || awaited > archived;
  }

  /// The oldest pinned state that was not [#released], or else the current one.
  public Cut next() throws InterruptedException {
    var newest = new Cut(backend.cursor(), 0, false);
    // The cursor can see a batch a moment before it is reported here, with its changes and its pin.
    while (!Thread.interrupted()) {
      synchronized (this) {
        Cut pinned = pins.peek();
        if (pinned != null) {
          newest.close();
          pinned.isOpen = true;
          return pinned;
        }
        if (head.appliedIndex() >= newest.position().index()) {
          return newest;
        }
      }
      LockSupport.parkNanos(100_000);
    }
    newest.close();
    throw new InterruptedException();
  }

  /// Notes that the changes up to a position are not needed any more.
  public synchronized void released(Position position) {
    while (!pins.isEmpty() && pins.element().position().index() <= position.index()) {
      pins.remove().unpin();
    }
    dropChanges(position.index());
    safe = Math.max(safe, position.revision());
    archived = Math.max(archived, position.revision());
  }

  /// All rows of the store after one batch. Only one thread at a time may use it.
  public final class Cut implements AutoCloseable {
    private final Backend.Cursor rows;
    private final StoreHead at;
    private final long swept;
    private final boolean isNewest;
    private final long since = nanos.getAsLong();
    private boolean isPinned;
    private boolean isOpen;
    private byte[] prefix = RowKey.FIRST_REVISION;

    private Cut(Backend.Cursor rows, long swept, boolean isPinned) {
      this.rows = rows;
      this.at = BackupSource.readHead(rows);
      this.swept = swept == 0 ? at.compactRevision() : swept;
      this.isNewest = !isPinned;
      this.isPinned = isPinned;
      this.isOpen = !isPinned;
    }

    public Position position() {
      return new Position(at.appliedIndex(), at.revision());
    }

    /// The revision of the last compaction; -1 if there was none.
    public long compactRevision() {
      return at.compactRevision();
    }

    /// Whether this was the current state when [#next] was called.
    public boolean isNewest() {
      return isNewest;
    }

    /// Whether the rows of a revision and of all later ones are there.
    public boolean hasRowsFrom(long revision) {
      return revision >= swept;
    }

    /// The changes of tables from the entry after `index` to this cut; null if some are unknown.
    public @Nullable List<TableChange> changesAfter(long index) {
      synchronized (StoreTail.this) {
        return index < completeAfter
            ? null
            : changes.stream()
                .filter(each -> each.index() > index && each.index() <= at.appliedIndex())
                .toList();
      }
    }

    /// Moves to the first row of a revision. The keys are as in [StoreImage#seekRevisions].
    public void seekRevision(long revision) {
      prefix = RowKey.FIRST_REVISION;
      rows.seek(RowKey.of(revision));
    }

    /// Moves to the first row of a table.
    public void seekTable(String table) {
      prefix = RowKey.table(table);
      rows.seek(prefix);
    }

    /// Visits the next revisions or rows of the table. The visitor must not block, because the
    /// store cannot close meanwhile.
    ///
    /// @return false if there are no more
    public boolean visit(Backend.Visitor visitor) {
      int length = prefix.length;
      var ended = new boolean[1];
      return rows.visit((row, value) -> {
        ended[0] = row.length < length || !Arrays.equals(row, 0, length, prefix, 0, length);
        return !ended[0] && visitor.visit(Arrays.copyOfRange(row, length, row.length), value);
      })
          && !ended[0];
    }

    private void unpin() {
      isPinned = false;
      if (!isOpen) {
        rows.close();
      }
    }

    @Override
    public void close() {
      synchronized (StoreTail.this) {
        isOpen = false;
        if (!isPinned) {
          rows.close();
        }
      }
    }
  }
}
