package sampo.pekko.journal;

import java.util.LinkedHashMap;
import java.util.Map;

/// The entities that count on from a higher sequence number than the stored one: a classic actor
/// after a rejected or failed event, and any entity after a snapshot that is ahead of the journal.
/// Thread-safe.
///
/// Their next append must be compared with the last number that they know to be stored. The number
/// that they have skipped may be that of another incarnation's event, which they have not seen.
final class Gaps {

  /// Nothing tells a journal that an actor has stopped, so the oldest gaps are forgotten. The next
  /// append of such an actor expects the skipped number, and so normally fails.
  private static final int KEPT = 50_000;

  /// Stands for the stored number after a failed append, which no other may follow. A classic actor
  /// that has restarted can send one before it learns of the failure.
  static final long UNKNOWN = -1;

  /// A recovery does not name its incarnation.
  private static final String RECOVERED = "recovered";

  private record Incarnation(String id, String writer) {}

  private record Gap(long stored, long counted) {}

  private final Map<Incarnation, Gap> gaps = new LinkedHashMap<>();

  synchronized void recovered(String id, long stored, long counted) {
    note(new Incarnation(id, RECOVERED), stored, counted);
  }

  /// @param counted the last number of a call, whose events are all stored or rejected
  synchronized void written(String id, String writer, long stored, long counted) {
    note(new Incarnation(id, writer), stored, counted);
    gaps.computeIfPresent(
        new Incarnation(id, RECOVERED), (any, gap) -> gap.stored == stored ? gap : null);
  }

  synchronized void failed(String id, String writer, long counted) {
    note(new Incarnation(id, writer), UNKNOWN, counted);
  }

  private void note(Incarnation incarnation, long stored, long counted) {
    gaps.remove(incarnation);
    if (counted > stored) {
      gaps.put(incarnation, new Gap(stored, counted));
    }
    if (gaps.size() > KEPT) {
      gaps.remove(gaps.keySet().iterator().next());
    }
  }

  /// The highest number that must be stored for an incarnation to write `next`.
  synchronized long storedBefore(String id, String writer, long next) {
    var gap =
        gaps.getOrDefault(new Incarnation(id, writer), gaps.get(new Incarnation(id, RECOVERED)));
    return gap != null && gap.counted == next - 1 ? gap.stored : next - 1;
  }
}
