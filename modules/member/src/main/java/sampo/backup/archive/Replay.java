package sampo.backup.archive;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.function.DoubleConsumer;
import org.jspecify.annotations.Nullable;
import sampo.backup.archive.SegmentReader.AllTables;
import sampo.backup.archive.SegmentReader.Change;
import sampo.backup.archive.SegmentReader.Item;
import sampo.backup.archive.SegmentReader.Mark;
import sampo.backup.archive.SegmentReader.Part;
import sampo.backup.archive.SegmentReader.Revision;
import sampo.backup.archive.SegmentReader.TableRow;
import sampo.backup.destination.Destination;
import sampo.backup.file.BackupFile;
import sampo.history.HistoryException;
import sampo.history.TimeMark;
import sampo.state.lease.LeaseTable;
import sampo.state.mvcc.StoreTail;
import sampo.state.mvcc.StoreTail.Position;
import sampo.state.mvcc.StoreTail.TableChange;

/// Fills a [PastState] from a backup and the segments after it.
///
/// 1. The backup is verified.
/// 2. If the history is wanted, a first pass over the segments finds the last compaction.
/// 3. The rows of the backup and of the segments are copied, without those that both have.
final class Replay {

  private final Destination destination;
  private final Point point;
  private final Point.Route route;
  private final PastState state;

  private long compactRevision;

  /// The time until which the segments read so far are complete.
  private long until;

  /// Whether the tables are those of the point, and all further rows of tables are later ones.
  private boolean isSettled;

  /// Where tables are not known at the point; null if they are.
  private @Nullable String uncertainty;

  Replay(Destination destination, Point point, Point.Route route, PastState state) {
    this.destination = destination;
    this.point = point;
    this.route = route;
    this.state = state;
  }

  /// @param progress receives the fraction of the segments that is done
  void run(Path scratch, boolean withHistory, DoubleConsumer progress) throws IOException {
    SavedBackup saved = route.backup();
    try (BackupFile backup = saved.open(destination, scratch)) {
      BackupFile.Content content = saved.verify(backup, destination);
      requireRevision(content, point.revision(), "the archive has no earlier backup");
      compactRevision = content.compactRevision();
      if (withHistory) {
        readSegments(false, _ -> {});
        state.keepHistory(compactRevision);
      }
      copy(backup, state);
      if (isAfterPoint(content.revision(), saved.millis())) {
        uncertainty = "those of the next backup";
      }
    }
    readSegments(true, progress);
    if (uncertainty != null) {
      state.addMissingLeases();
      state.warn(
          ("the keys are exact, but the archive lacks the changes of leases, users and roles around"
                  + " revision %d, so these are %s")
              .formatted(point.revision(), uncertainty));
    }
  }

  /// @param why completes the message
  static void requireRevision(BackupFile.Content content, long revision, String why) {
    if (revision < content.compactRevision()) {
      throw HistoryException.tooOld(
          "revision %d is compacted in the backup, which begins with revision %d, and %s"
              .formatted(revision, content.compactRevision(), why));
    }
  }

  /// Copies the rows of a verified backup.
  static void copy(BackupFile backup, PastState state) throws IOException {
    try {
      backup.restore(new RowsOfBackup(state), 0);
    } catch (UncheckedIOException unreadable) {
      throw unreadable.getCause();
    }
  }

  /// @param isCopy false to find only the last compaction
  private void readSegments(boolean isCopy, DoubleConsumer progress) throws IOException {
    var done = new Position(route.backup().index(), route.backup().revision());
    until = 0;
    isSettled = false;
    // An empty segment has nothing but the time in its name.
    var untilAt = new HashMap<Long, Long>();
    route.segments().stream()
        .filter(Segment::isEmpty)
        .forEach(empty -> untilAt.put(empty.to().index(), empty.until()));
    List<Segment> filled = route.segments().stream().filter(each -> !each.isEmpty()).toList();
    try (var items = new SegmentStream(destination, route.backup().owner(), filled)) {
      Segment part = null;
      for (Item item = items.next(); item != null; item = items.next()) {
        if (item instanceof Part(Segment next)) {
          if (part != null && part.to().index() >= done.index()) {
            done = part.to();
            until = part.until();
          }
          until = Math.max(until, untilAt.getOrDefault(done.index(), 0L));
          part = next;
          progress.accept(items.progress());
          if (next.from().revision() > point.revision()) {
            break;
          }
        } else if (part != null && part.to().index() > done.index()) {
          apply(item, part, done, isCopy);
        }
      }
    }
  }

  /// @param done the position up to which everything is applied already
  private void apply(Item item, Segment segment, Position done, boolean isCopy) {
    boolean reachesEnd = segment.to().revision() <= point.revision();
    switch (item) {
      case Part _ -> {}
      case Mark(TimeMark mark) -> {
        if (mark.contains(point.revision())) {
          state.writtenAt(mark.time());
        }
      }
      case Change(TableChange change) -> {
        if (change.index() > done.index() && !isAfterPoint(change.revision(), change.millis())) {
          set(change.table(), change.key(), change.value(), isCopy);
        }
      }
      case AllTables(long millis) -> {
        boolean isLate = point.millis() == Long.MAX_VALUE ? !reachesEnd : until >= point.millis();
        isSettled |= done.revision() == point.revision() && isLate;
        if (isCopy && !isSettled) {
          replaceTables(segment, done, millis);
        }
      }
      case TableRow(var table, var key, var value) -> {
        // Later leases do no harm, and keys before the point may have them.
        if (reachesEnd || table.equals(LeaseTable.TABLE)) {
          set(table, key, value, isCopy);
        }
      }
      case Revision(var key, var value, var keyValue) -> {
        if (isCopy && SegmentFormat.main(key) > done.revision()) {
          state.add(key, value, keyValue.getKey());
        }
      }
    }
  }

  /// @param millis the time of the new tables
  private void replaceTables(Segment segment, Position done, long millis) {
    if (segment.to().revision() > point.revision()) {
      uncertainty = "those of revision " + done.revision() + ", with the later leases";
      return;
    }
    state.clearTables();
    uncertainty = isAfterPoint(segment.to().revision(), millis) ? "later ones" : null;
  }

  private boolean isAfterPoint(long revision, long millis) {
    return revision > point.revision() || (revision == point.revision() && millis > point.millis());
  }

  private void set(String table, ByteString key, @Nullable ByteString value, boolean isCopy) {
    if (isSettled) {
      return;
    }
    if (isCopy) {
      state.set(table, key, value);
    } else if (table.equals(StoreTail.COMPACTION) && value != null) {
      long compacted = value.asReadOnlyByteBuffer().getLong();
      compactRevision = Math.max(compactRevision, Math.min(compacted, point.revision()));
    }
  }
}
