package sampo.state.mvcc;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import sampo.state.mvcc.index.IndexEdit;
import sampo.state.mvcc.index.IndexNode;
import sampo.state.mvcc.index.KeyHistory;
import sampo.storage.Backend;

/// Finds the revisions that a compaction made unreadable, one slice of keys at a time, so that
/// their rows can be deleted in the background.
///
/// Nothing of its position is stored on disk. After a restart the index is built from the rows, so
/// rows that are not yet deleted are found again.
final class CompactionSweep {

  /// A slice ends after visiting this many keys for each row it may remove, even if it has found
  /// nothing.
  private static final int VISITS_PER_ROW = 16;

  /// The revision of the compaction to sweep for; [Long#MIN_VALUE] before the first slice.
  private long target = Long.MIN_VALUE;

  /// The key at which the next slice begins; null when the sweep for `target` is complete.
  private byte @Nullable [] cursor;

  /// The revisions that one slice removes.
  ///
  /// @param trims the histories to shorten
  /// @param next the key at which the next slice begins; null if this is the last one
  record Slice(List<Trim> trims, byte @Nullable [] next) {

    /// Whether the next slice removes more revisions of the last key. The rows of this slice must
    /// then be deleted durably first. Otherwise a crash of the machine could bring back old
    /// revisions without the later ones, and with them a key that was deleted.
    boolean endsWithinKey() {
      return !trims.isEmpty() && Arrays.equals(trims.getLast().key(), next);
    }

    void trim(IndexEdit index) {
      trims.forEach(trim -> index.set(trim.key(), trim.history().dropOldest(trim.count())));
    }

    void deleteRows(Backend.Sink sink) {
      for (Trim trim : trims) {
        for (int i = 0; i < trim.count(); i++) {
          sink.delete(RowKey.of(trim.history().get(i)));
        }
      }
    }
  }

  /// Removes the `count` oldest revisions of a key.
  record Trim(byte[] key, KeyHistory history, int count) {}

  /// Finds up to about `maxRows` revisions to remove. Returns the same slice again until [#done] is
  /// called.
  Slice next(IndexNode index, long compactRevision, int maxRows) {
    if (compactRevision > target) {
      target = compactRevision;
      cursor = new byte[0];
    }
    return cursor == null ? new Slice(List.of(), null) : new Search(cursor, maxRows).in(index);
  }

  /// Notes that a slice has been removed; returns whether there may be more to remove.
  boolean done(Slice slice) {
    cursor = slice.next();
    return cursor != null;
  }

  private final class Search implements IndexNode.HistoryVisitor {
    private final byte[] from;
    private final List<Trim> trims = new ArrayList<>();
    private long visits;
    private int rows;
    private byte @Nullable [] next;

    Search(byte[] from, int maxRows) {
      this.from = from;
      this.rows = maxRows;
      this.visits = (long) maxRows * VISITS_PER_ROW;
    }

    Slice in(IndexNode index) {
      index.ascendCompactable(from, this);
      return new Slice(trims, next);
    }

    /// Takes a key in two slices only if it has more revisions to remove than fit into one.
    @Override
    public boolean visit(byte[] key, KeyHistory history) {
      int dead = removable(history);
      if (rows <= 0 || visits <= 0 || (dead > rows && !trims.isEmpty())) {
        next = key;
        return false;
      }
      visits--;
      int count = Math.min(dead, rows);
      if (count > 0) {
        trims.add(new Trim(key, history, count));
        rows -= count;
      }
      if (count < dead) {
        next = key;
      }
      return count == dead;
    }

    /// A transaction can change a key twice. No read sees the first change, but a watcher that
    /// starts at the compact revision receives both.
    private int removable(KeyHistory history) {
      int count = history.dead(target);
      while (count > 0 && history.get(count - 1).main() == target) {
        count--;
      }
      return count;
    }
  }
}
