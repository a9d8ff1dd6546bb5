package simulation;

import checkers.Property;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import simulation.Mutation.Edit;

/// The bugs that [MutationTest] compiles into the shipped classes. Most of them are known from
/// other implementations of Raft or of etcd.
final class Mutations {

  private Mutations() {}

  static List<Mutation> all() {
    var all = new ArrayList<Mutation>();
    all.addAll(ofDurability());
    all.addAll(ofElections());
    all.addAll(ofReplication());
    all.addAll(ofProposals());
    all.addAll(ofReads());
    all.addAll(ofTheStore());
    all.addAll(ofLiveness());
    all.addAll(ofStrangers());
    all.addAll(CompactionMutations.all());
    all.addAll(MembershipMutations.all());
    all.addAll(LeaseMutations.all());
    all.addAll(WatchMutations.all());
    all.addAll(WriterMutations.all());
    all.addAll(SitesMutations.all());
    all.addAll(LinksMutations.all());
    all.addAll(SpaceMutations.all());
    all.addAll(LifeMutations.all());
    all.add(
        Mutation.of(
                "a full queue rejects the client that asks for the least",
                Property.HEAVY_CLIENT_REJECTED_FIRST,
                "sampo.fairness.Shares",
                "share.work.cost() > (heaviest == null ? 0 : heaviest.cost())",
                "share.work.cost() > 0 && (heaviest == null || share.work.cost() <"
                    + " heaviest.cost())")
            .in(Focus.HEAVY));
    all.addAll(ofLocks());
    return all;
  }

  private static List<Mutation> ofLocks() {
    var call = "sampo.service.locks.QueueCall";
    return Stream.of(
            Mutation.of(
                "an abandoned call deletes a key that it has not created",
                Property.HOLDER_IS_FIRST,
                call,
                "if (ticket.before() == null) {",
                "if (true) {"),
            Mutation.of(
                "a call holds a key of another member without a write",
                Property.HOLDER_IS_FIRST,
                call,
                "_ -> write(claim)",
                "_ -> completedFuture(ticket.header())"),
            Mutation.of(
                "a waiting call fails when its twin is abandoned",
                Property.WAITING_CALLS_SURVIVE,
                call,
                "? enterAgain()",
                "? failedFuture(failure)"),
            Mutation.of(
                "an abandoned call leaves its key in the queue",
                Property.ABANDONED_CALLS_LEAVE,
                "sampo.service.locks.OpenCalls",
                "return shared.created == 0",
                "return shared.created >= 0"))
        .map(mutation -> mutation.in(Focus.LOCKS))
        .toList();
  }

  private static List<Mutation> ofStrangers() {
    return List.of(
        Mutation.of(
            "messages of another cluster are handled",
            Property.STRANGERS_IGNORED,
            "actors.peers.PeerAddresses",
            "message.clusterId() == clusterId",
            "message.clusterId() != 0"),
        Mutation.of(
            "messages for another member are handled",
            Property.STRANGERS_IGNORED,
            "actors.peers.PeerAddresses",
            "message.to().equals(self)",
            "message.to() != null"),
        Mutation.of(
            "messages of unknown members are handled",
            Property.STRANGERS_IGNORED,
            "actors.peers.PeerAddresses",
            "members.containsKey(member)",
            "member != null"));
  }

  private static List<Mutation> ofDurability() {
    return List.of(
        Mutation.of(
            "messages are sent before the journal is durable",
            Property.ACKNOWLEDGED_FROM_DISK,
            "actors.Journal",
            "    store.tell(new JournalStore.Persist(",
            "    next.whenDurable().forEach(d -> peers.tell(d.to(), d.message()));\n"
                + "    store.tell(new JournalStore.Persist("),
        Mutation.of(
            "the leader counts its own log before it is durable",
            Property.COMMITTED_ON_QUORUM,
            "actors.Replicator",
            "replication.quorumIndex(state.durableIndex())",
            "replication.quorumIndex(state.log().lastIndex())"),
        Mutation.of(
            "entries are applied before they are durable locally",
            Property.APPLIED_FROM_DISK,
            "actors.RaftState",
            "return Math.min(commitIndex, durableIndex());",
            "return commitIndex;"),
        Mutation.of(
            "the applied index does not match the data",
            Property.STATES_AGREE,
            "actors.Applier",
            "batch.commit(last.index(), last.term());",
            "batch.commit(entries.getFirst().index(), last.term());"),
        Mutation.of(
                "merged writes keep the first term and vote",
                Property.RESTART_KEEPS_JOURNAL,
                "actors.Journal",
                "next.hardState() != null ? next.hardState() : hardState;",
                "hardState != null ? hardState : next.hardState();")
            .in(Climate.RESTLESS),
        Mutation.of(
                "a restart loses the vote",
                Property.ONE_VOTE,
                "actors.RaftState",
                "this.hardState = recovered.hardState();",
                "this.hardState = new HardState(recovered.hardState().term(), null);")
            .in(Climate.RESTLESS));
  }

  private static List<Mutation> ofElections() {
    return List.of(
        Mutation.of(
            "two votes in a term",
            Property.ONE_VOTE,
            new Edit(
                "actors.Role", "votedFor == null || votedFor.equals(ask.from())", "ask != null"),
            new Edit(
                "actors.RaftState",
                "if (votedFor != null && !votedFor.equals(candidate)) {",
                "if (votedFor != null && candidate == null) {")),
        Mutation.of(
            "votes for candidates whose logs are behind",
            Property.LEADER_COMPLETENESS,
            "actors.Role",
            "lastLog.isAtLeastAsUpToDateAs(own)",
            "own != null"),
        Mutation.of(
            "half of the members are a quorum",
            Property.ELECTION_SAFETY,
            "sampo.raft.Quorum",
            "voters / 2 + 1",
            "voters / 2"),
        Mutation.of(
            "messages of earlier terms are handled",
            Property.NO_EXCEPTION,
            "actors.Role",
            "      answerStale(rpc);\n      return this;",
            "      answerStale(rpc);\n      return handle(message);"),
        Mutation.of(
            "a log is compared by its length alone",
            Property.LEADER_COMPLETENESS,
            "sampo.raft.EntryId",
            "term != other.term ? term > other.term : index >= other.index",
            "index >= other.index"));
  }

  private static List<Mutation> ofReplication() {
    return List.of(
        Mutation.of(
            "entries are appended after an entry of another term",
            Property.LOG_MATCHING,
            "actors.Follower",
            "if (!state.log().contains(rpc.previous())) {",
            "if (rpc.previous().index() > state.log().lastIndex()) {"),
        Mutation.of(
                "an entry of an earlier term is committed by counting replicas",
                Property.LEADER_COMPLETENESS,
                "actors.Leader",
                "index <= state.commitIndex() || state.log().termAt(index) != state.term()",
                "index <= state.commitIndex()")
            .in(Climate.RESTLESS),
        Mutation.of(
            "a matching prefix is truncated",
            Property.ACKNOWLEDGED_FROM_DISK,
            "sampo.raft.RaftLog",
            "if (known == entries.size()) {\n      return List.of();",
            "if (entries.isEmpty()) {\n      return List.of();\n    } else if (known > 0) {\n"
                + "      known--;"),
        Mutation.of(
            "conflicting entries stay in the log",
            Property.STATE_MACHINE_SAFETY,
            "sampo.raft.RaftLog",
            "contains(entries.get(known).id())",
            "entries.get(known).index() <= lastIndex()"),
        Mutation.of(
            "the first of several entries is not applied",
            Property.STATE_MACHINE_SAFETY,
            "actors.ApplierFeed",
            "log.from(next, upTo, pieceBytes)",
            "log.from(Math.min(upTo, next + 1), upTo, pieceBytes)"));
  }

  private static List<Mutation> ofProposals() {
    return List.of(
        Mutation.of(
            "forwarded proposals are accepted twice",
            Property.LINEARIZABILITY,
            "actors.LeaderProposals",
            "&& taken.isFirst(forward.from(), forward.forwardId())",
            "&& (taken.isFirst(forward.from(), forward.forwardId()) || true)"),
        Mutation.of(
            "proposals that may still be applied are proposed again",
            Property.LINEARIZABILITY,
            "actors.UnappliedProposals",
            "batches.element().term() < term",
            "batches.element().term() <= term"),
        Mutation.of(
            "an answer belongs to any request with the same number",
            Property.LINEARIZABILITY,
            "sampo.raft.proposal.RequestIds",
            "return proposal.getProposer() == member && proposal.getProposerLife() == life;",
            "return proposal.getId() != 0;"),
        Mutation.of(
            "a member takes the proposals of its earlier process for its own",
            Property.LINEARIZABILITY,
            "sampo.raft.proposal.RequestIds",
            "return proposal.getProposer() == member && proposal.getProposerLife() == life;",
            "return proposal.getProposer() == member;"),
        Mutation.of(
            "proposals count as lost as soon as there is a later leader",
            Property.LINEARIZABILITY,
            new Edit(
                "actors.Follower",
                "    leader = from;\n",
                "    leader = from;\n    state.lost().forEach(this::handle);\n"),
            new Edit(
                "actors.RaftState",
                "  HeldRequests held() {",
                "  List<Raft.Propose> lost() {\n"
                    + "    return unapplied.lostBefore(term());\n"
                    + "  }\n\n"
                    + "  HeldRequests held() {")),
        Mutation.of(
            "a leader holds forwarded proposals for the next leader",
            Property.LINEARIZABILITY,
            new Edit(
                "actors.LeaderProposals",
                "private List<ByteString> releaseForwarded()",
                "List<ByteString> releaseForwarded()"),
            new Edit(
                "actors.Leader",
                "proposals.take(forward); if (!transfer.isInProgress()) {"
                    + " proposals.appendForwarded(); }"
                    + " notices.noteAwaited(forward.from(), state.log().lastIndex()); return this;",
                "proposals.take(forward);"
                    + " return onPropose(Raft.Propose.again(proposals::releaseForwarded));")));
  }

  private static List<Mutation> ofReads() {
    return List.of(
        Mutation.of(
            "a transaction that only compares reads the local store",
            Property.LINEARIZABILITY,
            "sampo.service.request.TxnKind",
            "request.getFailureCount() > 0",
            "request.getFailureCount() >= 0"),
        Mutation.of(
            "reads are served without a quorum",
            Property.LINEARIZABILITY,
            "actors.LeaderReads",
            "    confirm(state.self(), rounds.round(), peers);\n  }",
            "    confirm(state.self(), rounds.round(), peers);\n"
                + "    List.copyOf(peers).forEach(p -> confirm(p, rounds.round(), peers));\n  }"),
        Mutation.of(
            "several ReadIndex requests have the same id",
            Property.LINEARIZABILITY,
            "actors.FollowerReads",
            "new Pending(state.freshId(), reads)",
            "new Pending(1, reads)"),
        Mutation.of(
                "several read rounds have the same number",
                Property.LINEARIZABILITY,
                "sampo.raft.ReadRounds",
                "    round++;",
                "    round = 1;")
            .in(Climate.BELATED),
        Mutation.of(
            "a new leader gives a read index before its first commit",
            Property.LINEARIZABILITY,
            "actors.LeaderReads",
            "return state.log().termAt(state.commitIndex()) == state.term();",
            "return true;"),
        Mutation.of(
            "reads do not wait until their index is applied",
            Property.LINEARIZABILITY,
            "actors.Applier",
            "if (read.index() <= lastApplied) {",
            "if (read.index() <= Long.MAX_VALUE) {"));
  }

  private static List<Mutation> ofTheStore() {
    return List.of(
        Mutation.of(
            "compare-and-swap compares the create revision",
            Property.LINEARIZABILITY,
            "sampo.state.mvcc.Compares",
            "case MOD -> Long.compare(key.main(), compare.getModRevision());",
            "case MOD -> Long.compare(key.create(), compare.getModRevision());"),
        Mutation.of(
            "a second compaction at the same revision is accepted",
            Property.LINEARIZABILITY,
            "sampo.state.mvcc.Batch",
            "request.getRevision() <= writer.compactRevision()",
            "request.getRevision() < writer.compactRevision()"),
        Mutation.of(
            "a compacted revision can still be read",
            Property.LINEARIZABILITY,
            "sampo.state.mvcc.ReadState",
            "revision < compactRevision()",
            "revision < compactRevision() - 5"),
        Mutation.of(
            "hashes include compacted pairs",
            Property.STATES_AGREE,
            "sampo.state.mvcc.KeyHash",
            "|| isReadable(row, value)",
            "|| true"));
  }

  private static List<Mutation> ofLiveness() {
    return List.of(
        Mutation.of(
            "lost messages are not sent again",
            Property.CLIENTS_SERVED,
            "actors.Leader",
            "replicator.repeatWhatMayBeLost(peer);",
            "peer.value();"),
        Mutation.of(
            "no member stands for election when the leader is silent",
            Property.CLIENTS_SERVED,
            "actors.Follower",
            "    leader = null;\n    leave();\n    awaitElection();",
            "    leader = null;\n    leave();"),
        Mutation.of(
            "a request for a read index is not repeated",
            Property.CLIENTS_SERVED,
            "actors.FollowerReads",
            "void onTimeout(MemberId leader) {",
            "void onTimeout(MemberId leader) {} void unused(MemberId leader) {"),
        Mutation.of(
            "a leader whose disk stalls keeps the lead",
            Property.STALLED_LEADER_REPLACED,
            "actors.Leader",
            "if (othersAreQuorum && state.isDiskBehind()",
            "if (!othersAreQuorum && state.isDiskBehind()"),
        Mutation.of(
            "a disk that works again counts as stalled",
            Property.CLIENTS_SERVED,
            "actors.Journal",
            "noteStall(false);",
            ""));
  }
}
