package checkers;

import checkers.LeaseHistory.Cause;
import checkers.LeaseHistory.End;
import checkers.LeaseHistory.Lease;
import java.util.HashMap;
import java.util.Map;

/// A lease never expires before its time to live has passed, as the latest response about it gave
/// it, counted from the request (guarantee L1). This holds on a true clock if no member's clock
/// runs fast. A change of leaders may only prolong a lease.
public final class LeaseNotEndedEarly {

  private static final long NANOS = 1_000_000_000;

  /// The time to live in a response.
  ///
  /// @param until the earliest time of expiry that the response allows, in nanoseconds
  private record Promise(long sent, long seconds, long until) {}

  private final LeaseHistory leases;
  private final double fastest;
  private final Map<Lease, Promise> promises = new HashMap<>();

  /// @param fastest the true time in which the fastest clock of a member advances by a second, in
  ///   seconds
  public LeaseNotEndedEarly(LeaseHistory leases, double fastest) {
    this.leases = leases;
    this.fastest = fastest;
    leases.onEnd(this::check);
  }

  /// Checks a response with the remaining time to live of a lease. The response is ignored if two
  /// leases with this id existed in its time.
  ///
  /// @param sent when the request was sent, in nanoseconds
  /// @param received when the response arrived
  public void promised(long id, long seconds, long sent, long received) {
    var meant = leases.of(id).stream().filter(lease -> overlaps(lease, sent, received)).toList();
    if (meant.size() == 1) {
      promised(meant.getFirst(), new Promise(sent, seconds, sent + nanos(seconds)));
    }
  }

  private long nanos(long seconds) {
    return (long) (seconds * NANOS * fastest);
  }

  private boolean overlaps(Lease lease, long sent, long received) {
    var end = leases.end(lease);
    return lease.began() <= received && (end == null || end.at() >= sent);
  }

  private void promised(Lease lease, Promise promise) {
    promises.merge(lease, promise, (one, other) -> one.until() >= other.until() ? one : other);
    check(lease);
  }

  private void check(Lease lease) {
    var promise = promises.get(lease);
    var end = leases.end(lease);
    if (promise != null && end != null && isEarly(end, promise)) {
      throw Property.LEASE_NOT_ENDED_EARLY.violation(lease + ": " + promise + ", but " + end);
    }
  }

  private static boolean isEarly(End end, Promise promise) {
    return end.cause() == Cause.EXPIRED && end.at() < promise.until();
  }
}
