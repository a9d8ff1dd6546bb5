package sampo.state.lease;

import java.time.Duration;
import sampo.raft.proposal.RequestChecks;

/// The settings of a leader for leases.
///
/// @param electionTimeout the minimum election timeout of the cluster. A new leader adds it to the
///   time of every lease, and a jump of the clock counts as this much at most
/// @param checkpointInterval the interval at which the remaining time of long leases is written to
///   the log, so that a new leader need not start them with their whole TTL; zero for never
/// @param maxExpiring the maximum number of leases whose end is proposed but not yet applied
public record LeaseTimes(Duration electionTimeout, Duration checkpointInterval, int maxExpiring) {

  /// The maximum time to live, in seconds.
  public static final long MAX_TTL = RequestChecks.MAX_TTL;

  public LeaseTimes {
    if (!electionTimeout.isPositive() || checkpointInterval.isNegative() || maxExpiring < 1) {
      throw new IllegalArgumentException("times of leases out of bounds");
    }
  }

  /// The minimum time to live, in seconds: 1.5 election timeouts, as in etcd. It is applied before
  /// a grant is proposed, because members with different election timeouts would otherwise
  /// disagree.
  public static long minTtl(Duration electionTimeout) {
    return Math.ceilDiv(3 * electionTimeout.toMillis(), 2000L);
  }

  boolean checkpoints() {
    return checkpointInterval.isPositive();
  }
}
