package sampo.state.lease;

import java.util.Comparator;
import java.util.TreeSet;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// Timers of leases, which fire in slots of 100 ms so that their proposals can be combined. A timer
/// fires up to one slot late, never early. Each takes one node of a tree, whatever its time is.
final class TimerSlots {

  private static final long SLOT_MILLIS = 100;

  private final ToLongFunction<LeaseTimer> time;
  private final TreeSet<LeaseTimer> timers;

  /// @param time in milliseconds; it must not change while a lease has a timer here
  TimerSlots(ToLongFunction<LeaseTimer> time) {
    this.time = time;
    this.timers =
        new TreeSet<>(Comparator.comparingLong(time).thenComparingLong(lease -> lease.id));
  }

  void add(LeaseTimer lease) {
    timers.add(lease);
  }

  /// Removes the timer of a lease, if it has not fired yet.
  void remove(LeaseTimer lease) {
    timers.remove(lease);
  }

  /// Removes a timer that has fired and returns its lease; null if there is none.
  @Nullable LeaseTimer poll(long nowMillis) {
    long slot = nowMillis - nowMillis % SLOT_MILLIS;
    return timers.isEmpty() || time.applyAsLong(timers.first()) > slot ? null : timers.pollFirst();
  }
}
