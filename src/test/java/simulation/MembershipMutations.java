package simulation;

import checkers.Property;
import java.util.List;

/// The bugs in changes of the members.
final class MembershipMutations {

  private MembershipMutations() {}

  static List<Mutation> all() {
    return List.of(
            Mutation.of(
                "a change of the members does not wait for the one before",
                Property.ONE_CHANGE_AT_A_TIME,
                "actors.MembershipChanges",
                "state.log().membershipIndex() > state.commitIndex()",
                "false"),
            Mutation.of(
                "the members stay when the entry that names them is replaced",
                Property.NO_EXCEPTION,
                "sampo.raft.RaftLog",
                "    memberships.truncateFrom(index);\n",
                ""),
            Mutation.of(
                "a member counts the first members for ever",
                Property.COMMITTED_ON_QUORUM,
                "actors.RaftState",
                "return log.membership();",
                "return raftContext.membership();"),
            Mutation.of(
                "a member does not stand once its log has its removal",
                Property.CLIENTS_SERVED,
                "actors.RaftState",
                "log.mayBeVoter(self(), commitIndex)",
                "log.membership().isVoter(self())"),
            Mutation.of(
                "a compaction forgets the members",
                Property.ELECTED_BY_VOTERS,
                "sampo.raft.journal.JournalIndex",
                "membership = one.index() <= base.index() ? one : membership;",
                ""),
            Mutation.of(
                "a leader sends nothing to a new member",
                Property.MEMBERS_CONVERGE,
                "actors.LeaderProposals",
                "    replicator.followMembership();\n",
                ""),
            Mutation.of(
                "a new member gets no entry before the next one",
                Property.MEMBERS_CONVERGE,
                "actors.Replicator",
                "replication.follow(state.membership(), state.log().lastIndex() - 1);",
                "replication.follow(state.membership(), state.log().lastIndex());"),
            Mutation.of(
                "a quorum of the members before the change commits entries",
                Property.COMMITTED_ON_QUORUM,
                "sampo.raft.Replication",
                "    membership = next;\n",
                ""),
            Mutation.ofSnapshotWithout(
                "a snapshot has no members", Property.STATES_AGREE, "members"))
        .stream()
        .map(mutation -> mutation.in(Focus.MEMBERS))
        .toList();
  }
}
