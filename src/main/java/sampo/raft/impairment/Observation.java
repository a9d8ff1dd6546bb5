package sampo.raft.impairment;

import java.util.List;
import java.util.Map;
import java.util.Set;
import sampo.raft.MemberId;
import sampo.raft.Quorum;

/// The knowledge of a member at one moment.
///
/// @param nanos the moment, in the units of [System#nanoTime]
/// @param voters the voters according to its log
/// @param reports the latest report of each peer that has given one
/// @param silent the voters from which nothing arrives
/// @param down the voters whose machines say that the process is gone
public record Observation(
    long nanos,
    MemberId self,
    Vitals own,
    List<MemberId> voters,
    Map<MemberId, Vitals.Report> reports,
    Set<MemberId> silent,
    Set<MemberId> down) {

  /// Whether some members are a quorum without this one.
  boolean areQuorum(Set<MemberId> members) {
    long others = voters.stream().filter(one -> !one.equals(self) && members.contains(one)).count();
    return others > 0 && new Quorum(voters.size()).isReachedBy((int) others);
  }
}
