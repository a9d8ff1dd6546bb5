package sampo.service.space;

import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// The revisions that a store had at some moments of the monotonic clock, in nanoseconds. No wall
/// clock is read, so a revision never seems older than it is. Thread-safe.
final class RevisionAges {

  private final long horizon;

  /// Both the moments and the revisions ascend.
  private final TreeMap<Long, Long> revisions = new TreeMap<>();

  /// @param horizon the greatest age that is asked for
  RevisionAges(Duration horizon) {
    this.horizon = horizon.toNanos();
  }

  synchronized void record(long now, long revision) {
    if (revisions.isEmpty() || revision > revisions.lastEntry().getValue()) {
      revisions.put(now, revision);
    }
    Long needed = revisions.floorKey(now - horizon);
    if (needed != null) {
      revisions.headMap(needed).clear();
    }
  }

  /// The newest revision that is known to have an age; 0 if there is none.
  synchronized long olderThan(Duration age, long now) {
    Map.Entry<Long, Long> found = revisions.floorEntry(now - age.toNanos());
    return found == null ? 0 : found.getValue();
  }

  /// A line with the age and the revision of each moment, the oldest first.
  synchronized String toText(long now) {
    return revisions.entrySet().stream()
        .map(one -> (now - one.getKey()) + " " + one.getValue() + "\n")
        .collect(Collectors.joining());
  }

  /// Continues the [#toText] of an earlier process. The time in between does not count.
  ///
  /// @param newest the revision of the store, which a crash may have set back
  void restore(String text, long now, long newest) {
    text.lines()
        .map(line -> line.split(" ", 2))
        .forEach(
            at -> record(now - Long.parseLong(at[0]), Math.min(newest, Long.parseLong(at[1]))));
  }
}
