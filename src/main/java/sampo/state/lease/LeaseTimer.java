package sampo.state.lease;

import org.jspecify.annotations.Nullable;

/// The deadline of a lease and its timers, which [Deadlines] maintains. Equality is identity.
final class LeaseTimer {

  final long id;

  /// As [Lease#grant].
  final long grant;

  /// The time at which the lease ends, in milliseconds of lease time.
  long deadline;

  /// The time of its timer for the deadline ([TimerSlots]).
  long endAt;

  /// The time of its timer for the next checkpoint.
  long checkpointAt;

  /// Whether it has a timer for the next checkpoint.
  boolean awaitsCheckpoint;

  /// Whether its end was proposed and is not yet applied.
  boolean expiring;

  /// Whether a checkpoint was proposed that may not be applied yet.
  boolean checkpointing;

  /// The lease in the table when the reset of its checkpoint was last proposed; null if no reset is
  /// proposed.
  @Nullable Lease resetFrom;

  /// The time of that proposal, in milliseconds of lease time.
  long resetAt;

  LeaseTimer(Lease lease) {
    this.id = lease.id();
    this.grant = lease.grant();
  }

  /// Whether another lease comes from the same grant.
  boolean isOf(Lease other) {
    return grant == other.grant();
  }
}
