package checkers;

import actors.RoleName;
import sampo.raft.MemberId;

/// While the network stays as it is, few leaders are elected, and a quorum is never without service
/// for long. It holds if some quorum has working links among its members.
public final class LeadershipSettles implements Checker {

  /// A priority may choose a member whose fault shows only once it leads. Another member replaces
  /// it, and hands over to the next priority. One more leader is for the change itself.
  private static final int MAX_LEADERS = 4;

  private static final int MAX_UNSERVED_SECONDS = 7;

  private int leaders;
  private int unservedSeconds;

  /// A fault has begun or ended.
  public void networkChanged() {
    leaders = 0;
    unservedSeconds = 0;
  }

  @Override
  public void entered(MemberId member, RoleName role, long term, Logs logs) {
    if (role == RoleName.LEADER && !logs.isLeader(member) && ++leaders > MAX_LEADERS) {
      throw Property.LEADERSHIP_SETTLES.violation(
          member + " is leader number " + leaders + " on the same network");
    }
  }

  /// A second has passed.
  ///
  /// @param quorumServes whether its requests have succeeded at a quorum
  public void secondPassed(boolean quorumServes) {
    unservedSeconds = quorumServes ? 0 : unservedSeconds + 1;
    if (unservedSeconds > MAX_UNSERVED_SECONDS) {
      throw Property.LEADERSHIP_SETTLES.violation(
          "no quorum has served for " + unservedSeconds + " s");
    }
  }
}
