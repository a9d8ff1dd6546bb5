package actors;

import actors.Journal.Delivery;
import actors.Raft.Message;
import java.util.List;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.ExtensibleBehavior;
import org.apache.pekko.actor.typed.Signal;
import org.apache.pekko.actor.typed.TypedActorContext;
import org.jspecify.annotations.Nullable;
import sampo.raft.Ballot;
import sampo.raft.EntryId;
import sampo.raft.MemberId;

/// A role of a member: a behaviour whose return value is the next role.
///
/// This class holds what all roles have in common: the term rule (paper §5.1), which is applied
/// before a role sees a message, and the answers to vote requests.
abstract sealed class Role extends ExtensibleBehavior<Message>
    permits Follower, PreCandidate, Candidate, Leader {

  final RaftState state;

  Role(RaftState state) {
    this.state = state;
  }

  /// The role's name in the member's status and log.
  abstract RoleName name();

  /// The leader of the current term, which may be this member; null while none is known.
  abstract @Nullable MemberId leader();

  /// Handles a local message, or a message of another member in the current term.
  abstract Behavior<Message> handle(Message message);

  /// Releases what belongs to this role before the member enters another.
  abstract void leave();

  /// The last index that all followers of this member hold. Only a leader has any.
  long replicatedIndex() {
    return state.log().lastIndex();
  }

  @Override
  public final Behavior<Message> receive(TypedActorContext<Message> context, Message message) {
    if (message instanceof Raft.Claimed claimed) {
      return claimed.passes(state.fence(), state.term()) ? onAdmitted(context, claimed) : this;
    }
    state.participants().note(message);
    if (message instanceof Raft.IsBootstrapped question) {
      state.tellIfBootstrapped(question);
      return this;
    }
    Behavior<Message> next = afterTermRule(message);
    if (next instanceof Role role) {
      state.publish(role.name(), role.leader());
    }
    return next;
  }

  /// A sender that has yet to compare the histories gets a response that confirms nothing, for the
  /// claim that goes with it.
  private Behavior<Message> onAdmitted(TypedActorContext<Message> context, Raft.Claimed claimed) {
    Raft.Rpc rpc = claimed.rpc();
    boolean replicates = rpc instanceof Raft.FromLeader || rpc instanceof Raft.ToLeader;
    if (replicates && state.fence().isUndecided(claimed.claim())) {
      state.tell(rpc.from(), new Raft.HeartbeatReply(state.self(), 0, 0));
      return this;
    }
    return receive(context, rpc);
  }

  /// The actors of a member stop together.
  @Override
  public final Behavior<Message> receiveSignal(TypedActorContext<Message> context, Signal signal) {
    return FailTogether.onSignal(signal);
  }

  /// A message with a later term makes this member a follower of that term before it is handled. A
  /// message with an earlier term is out of date (paper §5.1).
  private Behavior<Message> afterTermRule(Message message) {
    if (!(message instanceof Raft.Rpc rpc) || rpc.term() == state.term()) {
      return handle(message);
    }
    if (rpc.term() < state.term()) {
      answerStale(rpc);
      return this;
    }
    return switch (rpc) {
      case Raft.RequestPreVote ask -> answerPreVote(ask);
      case Raft.RequestPreVoteReply reply when reply.voteGranted() -> handle(reply);
      case Raft.RequestVote ask when leader() != null && !ask.transfer() -> ignoreVote(ask);
      case Raft.Election _, Raft.FromLeader _, Raft.ToLeader _, Raft.Bootstrap _ ->
          stepDown(rpc).handle(rpc);
    };
  }

  private Behavior<Message> ignoreVote(Raft.RequestVote ask) {
    state.refuseVote(ask, "it hears the leader " + leader());
    return this;
  }

  private Follower stepDown(Raft.Rpc rpc) {
    leave();
    state.startTerm(rpc.term(), null, List.of());
    return Follower.ofTerm(state, "term " + rpc.term() + " from " + rpc.from());
  }

  /// Tells the current term to a member that would otherwise stay in an earlier one.
  private void answerStale(Raft.Rpc rpc) {
    switch (rpc) {
      case Raft.RequestPreVote ask -> answerPreVote(ask);
      case Raft.RequestVote ask -> {
        state.refuseVote(ask, isOver(ask));
        state.tell(rpc.from(), new Raft.RequestVoteReply(state.self(), state.term(), false));
      }
      case Raft.AppendEntries _, Raft.Heartbeat _ ->
          state.tell(rpc.from(), new Raft.HeartbeatReply(state.self(), state.term(), 0));
      case Raft.Election _, Raft.FromLeader _, Raft.ToLeader _, Raft.Bootstrap _ -> {}
    }
  }

  /// Answers whether this member would grant its vote. It promises nothing, and its term stays
  /// (thesis §9.6).
  final Behavior<Message> answerPreVote(Raft.RequestPreVote ask) {
    String refusal = ask.term() > state.term() ? refusalOf(ask.lastLog()) : isOver(ask);
    boolean granted = refusal == null;
    if (refusal != null) {
      state.refuseVote(ask, refusal);
    }
    long term = granted ? ask.term() : state.term();
    state.tell(ask.from(), new Raft.RequestPreVoteReply(state.self(), term, granted));
    return this;
  }

  /// Grants the vote to the first candidate of the term whose log is at least as up-to-date (paper
  /// §5.2, §5.4.1). The journal sends the reply once the vote is durable.
  final void answerVote(Raft.RequestVote ask) {
    MemberId votedFor = state.hardState().votedFor();
    String refusal =
        votedFor == null || votedFor.equals(ask.from())
            ? refusalOf(ask.lastLog())
            : "it has voted for " + votedFor;
    var reply = new Raft.RequestVoteReply(state.self(), state.term(), refusal == null);
    if (refusal == null) {
      state.castVote(ask.from(), new Delivery(ask.from(), reply));
    } else {
      state.refuseVote(ask, refusal);
      state.tell(ask.from(), reply);
    }
  }

  /// Returns the reason why this member votes for no candidate whose log ends with `lastLog`; null
  /// if it votes.
  private @Nullable String refusalOf(EntryId lastLog) {
    if (!state.mayVote()) {
      return "it has lost its data and waits for entries of a later term";
    }
    if (leader() != null) {
      return "it hears the leader " + leader();
    }
    EntryId own = state.log().last();
    return lastLog.isAtLeastAsUpToDateAs(own)
        ? null
        : "its log is newer (last index/term " + own + ", the candidate's " + lastLog + ")";
  }

  private String isOver(Raft.Election ask) {
    return "it is in term " + state.term() + ", not before " + ask.term();
  }

  /// Reports a vote that was refused to this member. The reply does not have the reason; the voter
  /// reports it.
  final void noteVote(MemberId voter, long term, boolean granted) {
    if (!granted) {
      state.noteNoVote(voter, term, "it refused, and its own status or log has the reason");
    }
  }

  /// Reports the voters that have not answered in time.
  final void noteMissing(Ballot ballot, long term) {
    ballot.missing().forEach(voter -> state.noteNoVote(voter, term, "it has not answered"));
  }

  /// Holds proposals back until a leader is known.
  final Behavior<Message> hold(Raft.Propose propose) {
    state.held().add(propose);
    return this;
  }

  /// Holds reads back until a leader is known.
  final Behavior<Message> hold(Raft.Read read) {
    state.held().add(read);
    return this;
  }

  final Behavior<Message> note(Raft.Bookkeeping news) {
    return switch (news) {
      case Raft.Written written -> noteWritten(written);
      case Raft.DiskStall stall -> noteStall(stall);
      case Raft.Applied applied -> noteApplied(applied);
      case Raft.EntriesRead read -> noteRead(read);
      case Raft.Compaction compaction -> compactLog(compaction);
    };
  }

  private Behavior<Message> noteWritten(Raft.Written written) {
    state.noteWritten(written.last());
    return this;
  }

  final Behavior<Message> noteStall(Raft.DiskStall stall) {
    state.noteStall(stall);
    return this;
  }

  final Behavior<Message> noteApplied(Raft.Applied applied) {
    state.noteApplied(applied.index()).forEach(this::handle);
    state.evictUnneeded(replicatedIndex());
    return this;
  }

  /// Keeps the log as short as the store and the peers that install a snapshot allow.
  final Behavior<Message> compactLog(Raft.Compaction message) {
    switch (message) {
      case Raft.StoreSynced synced -> state.noteSynced(synced.index());
      case Raft.EventsLost lost -> state.noteLost(lost);
      case Raft.LogCompacted compacted -> state.log().compactTo(compacted.base());
      case Raft.SnapshotBegun begun -> state.snapshots().add(begun);
      case Raft.SnapshotSent sent -> state.endSnapshot(sent.to());
    }
    return this;
  }

  final Behavior<Message> noteRead(Raft.EntriesRead read) {
    state.noteRead(read.entries());
    return this;
  }

  final Behavior<Message> ignore() {
    return this;
  }
}
