package simulation;

import checkers.Property;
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
                Property.LEADERSHIP_SETTLES,
                "actors.Leader",
                "stallLasts || !entriesReachQuorum",
                "stallLasts"),
            Mutation.of(
                "a leader whose links lose entries is elected again",
                Property.LEADERSHIP_SETTLES,
                new Mutation.Edit("actors.Leader", "transfer.startElection();", ""),
                new Mutation.Edit(
                    "actors.Leader", "Follower.withDelayedElection(", "Follower.withoutLeader(")),
            Mutation.of(
                "priority returns to a member whose links lose entries",
                Property.LEADERSHIP_SETTLES,
                "sampo.raft.impairment.Candidacy",
                "afterStall.start(nanos);",
                ""),
            Mutation.of(
                "a handover ignores the links to the successor",
                Property.HANDOVER_KEEPS_LINKS,
                SUCCESSION,
                "!vitals.misses(other)",
                "true"),
            Mutation.of(
                "a handover ignores the links from the successor",
                Property.HANDOVER_KEEPS_LINKS,
                SUCCESSION,
                "!report.vitals().misses(successor)",
                "true"),
            Mutation.of(
                "priority waits for writes although all links work",
                Property.PRIORITY_LEADS,
                SUCCESSION,
                "dueNoOps = MEASURED_WRITES;",
                ""),
            Mutation.of(
                "members stay withdrawn after their links have healed",
                Property.MINORITY_WITHDRAWN,
                "sampo.raft.impairment.Withdrawal",
                "symptom == Symptom.NONE && read == ReadProbe.Result.SERVED",
                "symptom == Symptom.NONE && observed - symptomSince > 4 * electionTimeout"))
        .map(mutation -> mutation.in(Focus.LINKS))
        .toList();
  }
}
