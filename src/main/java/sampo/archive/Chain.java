package sampo.archive;

import java.util.List;
import sampo.state.mvcc.StoreTail.Position;

/// Segments of one member and history without a gap. They overlap where an upload has succeeded
/// although it seemed to fail.
///
/// @param segments at least one, in the order of their ends
/// @param backups those whose position is within the chain, the oldest first
record Chain(Owner owner, List<Segment> segments, List<SavedBackup> backups) {

  int history() {
    return segments.getFirst().history();
  }

  Position start() {
    return segments.getFirst().from();
  }

  Position end() {
    return segments.getLast().to();
  }

  /// The time before which all commits are at or before [#end], in milliseconds since the epoch.
  long until() {
    return segments.getLast().until();
  }

  /// The latest time whose revision is known.
  long lastMillis() {
    return Math.max(until(), segments.getLast().latest());
  }

  /// Whether the segments from a backup on lead to a revision.
  boolean restores(long revision) {
    return !backups.isEmpty()
        && backups.getFirst().revision() <= revision
        && revision <= end().revision();
  }
}
