package sampo.datadir;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

/// Tells a broken disk, which corrupts data again and again, from rare faults in a long run.
/// Thread-safe.
public final class RepairLimit {

  /// The most repairs within a week, and within one startup.
  public static final int MAX_REPAIRS = 3;

  /// Long enough for four faults that only the periodic scan finds, also in a large store.
  private static final Duration WINDOW = Duration.ofDays(7);

  private final Deque<Long> repairs = new ArrayDeque<>();

  /// Counts a repair, unless there were too many.
  ///
  /// @param nanos a monotonic clock
  public synchronized boolean tryAcquire(long nanos) {
    repairs.removeIf(earlier -> nanos - earlier > WINDOW.toNanos());
    return repairs.size() < MAX_REPAIRS && repairs.add(nanos);
  }
}
