package checkers;

import actors.RoleName;
import java.util.HashMap;
import java.util.Map;
import sampo.raft.MemberId;

/// At most one leader can be elected in a given term (paper §5.2).
public final class ElectionSafety implements Checker {

  private final Map<Long, MemberId> leaders = new HashMap<>();

  @Override
  public void entered(MemberId member, RoleName role, long term, Logs logs) {
    if (role != RoleName.LEADER || logs.isLeader(member)) {
      return;
    }
    var other = leaders.putIfAbsent(term, member);
    if (other != null) {
      throw Property.ELECTION_SAFETY.violation(
          member + " leads term " + term + ", which " + other + " has led");
    }
  }
}
