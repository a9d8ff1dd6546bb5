package sampo.backup.archive;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import sampo.state.mvcc.StoreTail.Position;

/// Segments of one member and timeline, of which each names the hash of the one before.
///
/// @param segments at least one, in order
/// @param backups those whose position is within the chain, the oldest first
record Chain(Owner owner, List<Segment> segments, List<SavedBackup> backups) {

  /// The chains of segments, in order. They omit the parts of merged segments, and segments whose
  /// upload has succeeded although it seemed to fail.
  ///
  /// @param backups the oldest first
  static List<Chain> of(Owner owner, List<Segment> segments, List<SavedBackup> backups) {
    var named = new HashSet<>(segments.stream().map(each -> each.stamp().previous()).toList());
    var byHash = new HashMap<Long, Segment>();
    for (Segment each : segments) {
      byHash.merge(each.hash(), each, (one, other) -> one.isMerged() ? one : other);
    }
    var lastFirst =
        Comparator.comparingLong((Segment each) -> each.to().index())
            .thenComparing(each -> !named.contains(each.hash()))
            .thenComparingLong(Segment::until)
            .reversed();
    var chains = new ArrayList<Chain>();
    long covered = Long.MAX_VALUE;
    for (Segment last : byHash.values().stream().sorted(lastFirst).toList()) {
      if (last.from().index() < covered) {
        var linked = new ArrayList<Segment>();
        for (var each = byHash.remove(last.hash()); each != null; ) {
          linked.add(each);
          each = byHash.remove(each.stamp().previous());
        }
        if (!linked.isEmpty()) {
          covered = linked.getLast().from().index();
          chains.addFirst(within(owner, linked.reversed(), backups));
        }
      }
    }
    return chains;
  }

  private static Chain within(Owner owner, List<Segment> segments, List<SavedBackup> backups) {
    long start = segments.getFirst().from().index();
    long end = segments.getLast().to().index();
    // A backup whose index is unknown has 0.
    var inside = backups.stream().filter(b -> Math.max(1, start) <= b.index() && b.index() <= end);
    return new Chain(owner, List.copyOf(segments), inside.toList());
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
