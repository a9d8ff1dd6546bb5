package simulation;

import checkers.Property;
import java.util.ArrayList;
import java.util.List;

/// The bugs in the compaction of logs and in the installation of snapshots.
final class CompactionMutations {

  private CompactionMutations() {}

  static List<Mutation> all() {
    var all = new ArrayList<Mutation>();
    all.addAll(ofTheJournal());
    all.addAll(ofLogs());
    all.addAll(ofSnapshots());
    all.addAll(ofLosses());
    all.replaceAll(mutation -> mutation.in(Climate.FORGETFUL));
    all.add(
        Mutation.of(
                "lost events are passed before the store has their entries",
                Property.NO_EXCEPTION,
                "sampo.raft.journal.JournalIndex",
                "first.index() <= upTo + 1 ? startAt(first) : usual",
                "startAt(first)")
            .in(Climate.CLEANED));
    return all;
  }

  private static List<Mutation> ofTheJournal() {
    return List.of(
        Mutation.of(
            "a compaction forgets the term and the vote",
            Property.RESTART_KEEPS_JOURNAL,
            "sampo.raft.journal.JournalIndex",
            "new JournalEvent(number + 1, hardState, previous, List.of(), newStart)",
            "new JournalEvent(number + 1, null, previous, List.of(), newStart)"),
        Mutation.of(
            "a compaction deletes one event too many",
            Property.NO_EXCEPTION,
            "sampo.raft.journal.JournalEvent",
            "return number - 1;",
            "return number;"),
        Mutation.of(
            "a snapshot replaces a log that contains its last entry",
            Property.RESTART_KEEPS_JOURNAL,
            "sampo.raft.journal.JournalIndex",
            "|| (id.index() <= last.index() && idAt(id.index()).equals(id));",
            "|| id.equals(base());"));
  }

  private static List<Mutation> ofLogs() {
    return List.of(
        Mutation.of(
            "the log is compacted before the store is durable",
            Property.CLIENTS_SERVED,
            "actors.RaftState",
            "    feed.noteApplied(index);\n",
            "    feed.noteApplied(index);\n    noteSynced(index);\n"),
        Mutation.of(
            "the entries after a snapshot in use are removed",
            Property.SNAPSHOTS_KEPT,
            "actors.RaftState",
            "Math.min(syncedIndex, snapshots.unneeded())",
            "syncedIndex"),
        Mutation.of(
            "the term of the base is forgotten",
            Property.NO_EXCEPTION,
            "sampo.raft.TermStarts",
            "if (base.index() > 0) {",
            "if (base.index() < 0) {"),
        Mutation.of(
            "a message of compacted entries is acknowledged up to the commit index of the"
                + " leader",
            Property.ACKNOWLEDGED_FROM_DISK,
            "actors.Follower",
            "return accept(rpc, List.of(), base.index());",
            "return accept(rpc, List.of(), rpc.leaderCommit());"),
        Mutation.of(
            "entries are sent after one that was compacted",
            Property.NO_EXCEPTION,
            "actors.Replicator",
            "replication.of(peer).nextIndex() <= state.log().base().index()",
            "replication.of(peer).nextIndex() < state.log().base().index()"));
  }

  private static List<Mutation> ofSnapshots() {
    return List.of(
        Mutation.of(
            "a snapshot is acknowledged before it is there",
            Property.ACKNOWLEDGED_FROM_DISK,
            "actors.Follower",
            "base.index() >= rpc.base().index() || state.log().contains(rpc.base())",
            "rpc.base().index() >= 0"),
        Mutation.of(
            "an offer of a snapshot is acknowledged one entry too far",
            Property.ACKNOWLEDGED_FROM_DISK,
            "actors.Follower",
            "Math.max(base.index(), rpc.base().index())",
            "rpc.base().index() + 1"),
        Mutation.of(
            "the offer of a snapshot is not repeated",
            Property.CLIENTS_SERVED,
            "actors.Replicator",
            "      offerSnapshot(peer);\n      return;\n",
            "      return;\n"),
        Mutation.of(
            "a peer waits for entries that were compacted before they were read",
            Property.NO_EXCEPTION,
            "actors.Leader",
            "    replicator.noteCompacted();\n",
            ""),
        Mutation.of(
            "a member without its store stands for election",
            Property.CLIENTS_SERVED,
            "actors.RaftState",
            "mayVote() && !lacksSnapshot()",
            "mayVote()"),
        Mutation.of(
            "a member without its store fetches no snapshot",
            Property.CLIENTS_SERVED,
            "actors.Follower",
            "    if (state.lacksSnapshot()) {\n      state.fetchSnapshot(rpc.from());\n    }\n",
            ""),
        Mutation.ofSnapshotWithout("a snapshot has no leases", Property.STATES_AGREE, "leases")
            .in(Focus.LEASES),
        Mutation.ofSnapshotWithout("a snapshot has no users", Property.STATES_AGREE, "auth")
            .in(Focus.WATCHES));
  }

  /// Bugs of members that have lost their disk.
  private static List<Mutation> ofLosses() {
    return List.of(
        Mutation.of(
            "a member votes before it has its lost entries again",
            Property.LEADER_COMPLETENESS,
            "actors.RaftState",
            "return log.last().term() > hardState.lostUpTo() || hardState.lostUpTo() == 0;",
            "return true;"),
        Mutation.of(
            "a member forgets that it has lost its data",
            Property.LEADER_COMPLETENESS,
            "sampo.raft.HardState",
            "return new HardState(newTerm, newVote, lostUpTo);",
            "return new HardState(newTerm, newVote, 0);"));
  }
}
