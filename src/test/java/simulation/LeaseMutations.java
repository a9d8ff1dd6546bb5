package simulation;

import checkers.Property;
import java.util.List;
import java.util.stream.Stream;
import simulation.Mutation.Edit;

/// The bugs for runs with leases.
final class LeaseMutations {

  private LeaseMutations() {}

  static List<Mutation> all() {
    return Stream.of(ofTime(), ofLeaders(), ofTheTable())
        .flatMap(List::stream)
        .map(mutation -> mutation.in(Focus.LEASES))
        .toList();
  }

  private static List<Mutation> ofTime() {
    return List.of(
        Mutation.of(
            "renewals do not extend a lease",
            Property.LEASE_NOT_ENDED_EARLY,
            "sampo.state.lease.Deadlines",
            "    timer.deadline = endOf(lease);\n",
            ""),
        Mutation.of(
            "a lease is renewed while its expiry is proposed",
            Property.LEASE_NOT_ENDED_EARLY,
            "sampo.state.lease.Deadlines",
            "    if (timer.expiring) {\n      return LeaseAnswer.Busy.BUSY;\n    }\n",
            ""),
        Mutation.of(
            "a renewed lease keeps its checkpoint in the log",
            Property.RENEWALS_SURVIVE_THE_LEADER,
            "sampo.state.lease.Deadlines",
            "if (mustReset(timer, lease)) {",
            "if (lease.ttl() < 0) {"),
        Mutation.of(
            "an expired lease is renewed instead of revoked",
            Property.LEASES_END,
            "sampo.state.lease.Deadlines",
            "    if (lease.deadline > now()) {\n      planEnd",
            "    if (lease.deadline > now() || !lease.expiring) {\n"
                + "      lease.deadline = Math.max(lease.deadline, now() + 100);\n"
                + "      planEnd"));
  }

  private static List<Mutation> ofLeaders() {
    return List.of(
        Mutation.of(
            "a new leader keeps the deadlines of its earlier term",
            Property.LEASE_NOT_ENDED_EARLY,
            "actors.LessorState",
            "    if (leading != null && !(leads(status) && leading.term() == status.term())) {",
            "    if (leading != null && leads(status) && leading.term() != status.term()) {\n"
                + "      leading = new Leading(status.term(), leading.deadlines());\n"
                + "    }\n"
                + "    if (leading != null && leading.term() < 0) {"),
        Mutation.of(
            "a new leader halves the time to live of all leases",
            Property.LEASE_NOT_ENDED_EARLY,
            "sampo.state.lease.Deadlines",
            "grace + lease.remainingOrAll() * MILLIS",
            "grace + lease.remainingOrAll() * MILLIS / 2"),
        Mutation.of(
            "a deposed leader forwards expiries to the next leader",
            Property.ONLY_THE_LEADER_ENDS_LEASES,
            new Edit(
                "actors.Follower",
                "case Raft.ForLeader _, Raft.Recovered _ -> ignore();",
                "case Raft.TransferLeadership _, Raft.BulkConnectionLost _, Raft.AppendNoOp _,"
                    + " Raft.Recovered _ -> ignore();"),
            new Edit(
                "actors.Follower",
                "      case Raft.Read read -> onRead(read);",
                "      case Raft.ProposeAsLeader late ->\n"
                    + "          onPropose(Raft.Propose.again(late::proposals));\n"
                    + "      case Raft.Read read -> onRead(read);"),
            new Edit(
                "sampo.raft.proposal.ProposalGate",
                "case LEASE_CHECKPOINT -> throw EtcdError.PERMISSION_DENIED.exception();"
                    + " case LEASE_END -> { if (proposal.hasLeaseExpiries()) {",
                "case LEASE_CHECKPOINT -> {} case LEASE_END -> { if (false) {")),
        Mutation.of(
            "a leader renews and expires leases without a quorum",
            Property.LEASE_ANSWERS_FIT_THE_LOG,
            new Edit(
                "actors.LessorState",
                "        .confirm()\n        .get()\n        .whenComplete(",
                "        .confirm();\n    java.util.concurrent.CompletableFuture"
                    + ".completedFuture(true)\n        .whenComplete(")));
  }

  private static List<Mutation> ofTheTable() {
    return List.of(
        Mutation.of(
            "the end of a lease leaves a key undeleted",
            Property.LEASE_TAKES_ITS_KEYS,
            "sampo.state.lease.LeaseTable",
            "deleteKeys(keys(lease.id()))",
            "deleteKeys(keys(lease.id()).stream().skip(1).toList())"),
        Mutation.of(
            "the keys of a lease are deleted in several revisions",
            Property.LEASE_TAKES_ITS_KEYS,
            "sampo.state.lease.LeaseTable",
            "    batch.deleteKeys(keys(lease.id()));",
            "    List.copyOf(keys(lease.id())).forEach(key -> batch.deleteKeys(List.of(key)));"),
        Mutation.of(
            "a key that moved to another lease stays at the first too",
            Property.LEASE_TAKES_ITS_KEYS,
            "sampo.state.lease.LeaseTable",
            "    if (from != 0) {",
            "    if (to == 0) {"),
        Mutation.of(
            "a restart loses the keys of leases",
            Property.LEASE_TAKES_ITS_KEYS,
            "sampo.state.lease.LeaseTable",
            "    if (!leases.isEmpty()) {\n      store",
            "    if (leases.size() > 1000) {\n      store"));
  }
}
