package checkers;

import java.time.Duration;
import java.util.Set;
import sampo.raft.MemberId;

/// While a quorum serves, at most a minority is withdrawn, except for two seconds in which members
/// notice that a fault has ended.
public final class MinorityWithdrawn implements Checker {

  private static final long TIME_TO_NOTICE = Duration.ofSeconds(2).toNanos();

  private final int voters;
  private long heldAt;

  public MinorityWithdrawn(int voters) {
    this.voters = voters;
  }

  /// Must be called after each decision of a member.
  ///
  /// @param quorumServes whether the latest requests at a quorum have succeeded
  public void check(long nanos, boolean quorumServes, Set<MemberId> withdrawn) {
    if (!quorumServes || 2 * withdrawn.size() < voters) {
      heldAt = nanos;
    } else if (nanos - heldAt > TIME_TO_NOTICE) {
      throw Property.MINORITY_WITHDRAWN.violation(
          withdrawn + " are withdrawn although a quorum serves");
    }
  }
}
