package simulation;

import java.util.List;
import java.util.stream.Stream;

/// Bugs of withdrawals and handovers, which show only while links stay faulty.
final class LinksMutations {

  private static final String SUCCESSION = "sampo.raft.impairment.Succession";

  private LinksMutations() {}

  static List<Mutation> all() {
    return Stream.of(
            Mutation.of(
                "a link that passes only heartbeats counts for the quorum",
                "actors.Leader",
                "stallLasts || !entriesReachQuorum",
                "stallLasts"),
            Mutation.of(
                "a leader whose links lose entries is elected again",
                new Mutation.Edit("actors.Leader", "transfer.startElection();", ""),
                new Mutation.Edit(
                    "actors.Leader", "Follower.standingLate(", "Follower.withoutLeader(")),
            Mutation.of(
                "priority returns to a member whose links lose entries",
                "sampo.raft.impairment.Candidacy",
                "afterStall.start(nanos);",
                ""),
            Mutation.of(
                "a handover ignores the links to the successor",
                SUCCESSION,
                "!vitals.misses(other)",
                "true"),
            Mutation.of(
                "a handover ignores the links from the successor",
                SUCCESSION,
                "!report.vitals().misses(successor)",
                "true"),
            Mutation.of(
                "priority waits for writes although all links work",
                SUCCESSION,
                "dueNoOps = MEASURED_WRITES;",
                ""),
            Mutation.of(
                "members stay withdrawn after their links have healed",
                "sampo.raft.impairment.Withdrawal",
                "symptom == Symptom.NONE && read == ReadProbe.Result.SERVED",
                "symptom == Symptom.NONE && observed - symptomSince > 4 * electionTimeout"))
        .map(Mutation::ofLinks)
        .toList();
  }
}
