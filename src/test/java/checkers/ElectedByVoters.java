package checkers;

import actors.RoleName;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import sampo.raft.MemberId;

/// A leader has the votes of a majority of the voters that its log names. Votes of learners and of
/// removed members do not count.
public final class ElectedByVoters implements Checker {

  private record Ballot(MemberId candidate, long term) {}

  private final Map<Ballot, Set<MemberId>> votes = new HashMap<>();

  @Override
  public void votes(MemberId member, long term, MemberId candidate) {
    votes.computeIfAbsent(new Ballot(candidate, term), _ -> new HashSet<>()).add(member);
  }

  @Override
  public void entered(MemberId member, RoleName role, long term, Logs logs) {
    if (role != RoleName.LEADER || logs.isLeader(member)) {
      return;
    }
    var membership = logs.membershipOf(member).members();
    var voters = votes.getOrDefault(new Ballot(member, term), Set.of());
    if (!membership.hasQuorumIn(voters)) {
      throw Property.ELECTED_BY_VOTERS.violation(
          member + " leads term " + term + " with the votes of " + voters + " in " + membership);
    }
  }
}
