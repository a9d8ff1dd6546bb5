package actors;

import actors.Raft.LeaderTimer;
import actors.Raft.Message;
import java.util.HashSet;
import java.util.Set;
import org.apache.pekko.actor.typed.Behavior;
import sampo.raft.MemberId;
import sampo.raft.StallDetector;

/// The member that leads the current term (paper §5.3).
///
/// 1. It appends a no-op first: entries of earlier terms can only be committed through an entry of
///    its own term (§5.4.2, §8).
/// 2. It appends the proposals of its clients and of its followers ([LeaderProposals]).
/// 3. It sends every peer the entries that the peer lacks ([Replicator]).
/// 4. It commits an entry of its term once a quorum holds it durably, and tells the commit index to
///    every peer ([CommitNotices]).
/// 5. It names a read index once a quorum has confirmed, by a round of heartbeats, that it still
///    leads ([LeaderReads]).
/// 6. It steps down when no quorum has answered for an election timeout (thesis §6.2), or when a
///    quorum answers but stores none of its entries ([StallDetector]).
/// 7. It transfers leadership when its own disk stalls and the others are a quorum without it.
/// 8. It changes the members of the cluster ([MembershipChanges]), and steps down once it has
///    committed its own removal.
///
/// Next: [Follower], when a message of a later term arrives or the quorum is lost.
final class Leader extends Role {

  private final CommitNotices notices;
  private final Replicator replicator;
  private final LeaderProposals proposals;
  private final LeaderReads reads;
  private final LeadershipTransfer transfer;

  /// The peers that have answered since the last check of the quorum.
  private final Set<MemberId> heardSinceQuorumCheck = new HashSet<>();

  private final StallDetector stallDetector = new StallDetector();

  /// The peers that have answered since the last heartbeat.
  private final Set<MemberId> heardSinceTick = new HashSet<>();

  /// The heartbeat intervals since the last heartbeat.
  private int intervalsWithoutHeartbeat;

  private Leader(RaftState state) {
    super(state);
    this.notices = new CommitNotices(state);
    this.replicator = new Replicator(state, notices);
    this.reads = new LeaderReads(state);
    this.transfer = new LeadershipTransfer(state, replicator);
    this.proposals =
        new LeaderProposals(state, replicator, new MembershipChanges(state, replicator, transfer));
    this.intervalsWithoutHeartbeat = state.settings().busyHeartbeatIntervals();
  }

  /// Begins to lead the current term.
  static Leader lead(RaftState state) {
    state.cancelAllTimers();
    state.startPeriodic(LeaderTimer.HEARTBEAT_TICK, state.settings().heartbeatInterval());
    state.startPeriodic(LeaderTimer.QUORUM_TIMEOUT, state.settings().leaderTimeout());
    var leader = new Leader(state);
    state.announce(leader.name(), "elected");
    leader.proposals.appendFirstOfTerm();
    state.held().releaseProposals().forEach(leader::onPropose);
    state.held().releaseReads().forEach(leader::onRead);
    return leader;
  }

  @Override
  RoleName name() {
    return RoleName.LEADER;
  }

  @Override
  MemberId leader() {
    return state.self();
  }

  @Override
  long replicatedIndex() {
    return replicator.leastMatchIndex();
  }

  @Override
  void leave() {
    reads.leave();
    if (state.isDiskBehind() || state.storeStalls()) {
      state.explain(ElectionCause.STALLED_DISK);
    }
  }

  @Override
  Behavior<Message> handle(Message message) {
    return switch (message) {
      case Raft.ToLeader rpc when !replicator.hasPeer(rpc.from()) -> ignore();
      case Raft.AppendEntriesAccepted reply -> onAccepted(reply);
      case Raft.AppendEntriesRejected reply -> onRejected(reply);
      case Raft.HeartbeatReply reply -> onHeartbeatReply(reply);
      case Raft.ForwardProposals forward -> onForwardProposals(forward);
      case Raft.ForwardPart part -> onForwardPart(part);
      case Raft.ReadIndex request -> onReadIndex(request);
      case Raft.RequestPreVote ask -> answerPreVote(ask);
      case Raft.RequestVote ask -> onRequestVote(ask);
      case Raft.Election _, Raft.Bootstrap _ -> ignore();
      case Raft.TimeoutNow _, Raft.ReadIndexReply _ -> ignore();
      case Raft.FromLeader rpc -> secondLeader(rpc);
      case Raft.Propose propose -> onPropose(propose);
      case Raft.ProposeAsLeader propose -> onProposeAsLeader(propose);
      case Raft.Read read -> onRead(read);
      case Raft.Written written -> onWritten(written);
      case Raft.DiskStall stall -> noteStall(stall);
      case Raft.EntriesRead read -> onEntriesRead(read);
      case Raft.Applied applied -> noteApplied(applied);
      case Raft.Compaction compaction -> onCompaction(compaction);
      case Raft.TransferLeadership request -> onTransferLeadership(request);
      case Raft.BulkConnectionLost lost -> onBulkConnectionLost(lost);
      case Raft.AppendNoOp _ -> onAppendNoOp();
      case Raft.Recovered _, Raft.Claimed _ -> ignore();
      case LeaderTimer.HEARTBEAT_TICK -> onHeartbeatTick();
      case LeaderTimer.HOLD_BACK_TIMEOUT -> onHoldBackTimeout();
      case LeaderTimer.COMMIT_NOTICE_TIMEOUT -> onCommitNoticeTimeout();
      case LeaderTimer.READ_ROUND_TIMEOUT -> onReadRoundTimeout();
      case LeaderTimer.QUORUM_TIMEOUT -> onQuorumTimeout();
      case LeaderTimer.TRANSFER_TIMEOUT -> onTransferTimeout();
      case Raft.FollowerTimer _, Raft.ElectionTimer _, Raft.BootstrapTimer _ -> ignore();
    };
  }

  // -- proposals

  /// Proposals are held back while leadership is transferred, for the next leader, and while the
  /// leader is full.
  private Behavior<Message> onPropose(Raft.Propose propose) {
    if (!takesProposals()) {
      return hold(propose);
    }
    proposals.append(state.handOver(propose));
    return this;
  }

  private Behavior<Message> onProposeAsLeader(Raft.ProposeAsLeader propose) {
    if (propose.term() == state.term() && !transfer.isInProgress()) {
      proposals.appendOfLessor(propose.proposals());
    }
    return this;
  }

  private Behavior<Message> onAppendNoOp() {
    if (takesProposals()) {
      proposals.appendNoOp();
    }
    return this;
  }

  private boolean takesProposals() {
    return !transfer.isInProgress() && !proposals.isFull();
  }

  private Behavior<Message> onForwardProposals(Raft.ForwardProposals forward) {
    hear(forward.from());
    proposals.take(forward);
    if (!transfer.isInProgress()) {
      proposals.appendForwarded();
    }
    notices.noteAwaited(forward.from(), state.log().lastIndex());
    return this;
  }

  private Behavior<Message> onForwardPart(Raft.ForwardPart part) {
    hear(part.from());
    var whole = proposals.collect(part);
    return whole == null ? this : onForwardProposals(whole);
  }

  // -- replication

  private Behavior<Message> onAccepted(Raft.AppendEntriesAccepted reply) {
    hear(reply.from());
    replicator.noteAccepted(reply);
    if (!advanceCommitIndex() && !replicator.replicate(reply.from())) {
      replicator.tellCommitted(reply.from());
    }
    transfer.noteAccepted(reply.from());
    return thisOrRemoved();
  }

  /// This role, unless the leader has committed its own removal (thesis §4.2.2).
  private Behavior<Message> thisOrRemoved() {
    boolean isRemoved =
        !state.membership().isVoter(state.self())
            && state.log().membershipIndex() <= state.commitIndex();
    return isRemoved ? stepDown("is no longer a voter") : this;
  }

  private Behavior<Message> onRejected(Raft.AppendEntriesRejected reply) {
    hear(reply.from());
    replicator.noteRejected(reply);
    return this;
  }

  private Behavior<Message> onHoldBackTimeout() {
    replicator.sendHeldBack();
    return this;
  }

  private Behavior<Message> onCommitNoticeTimeout() {
    notices.sendHeldBack();
    return this;
  }

  private Behavior<Message> onEntriesRead(Raft.EntriesRead read) {
    replicator.noteRead(read.entries());
    return noteRead(read);
  }

  private Behavior<Message> onWritten(Raft.Written written) {
    state.noteWritten(written.last());
    advanceCommitIndex();
    return thisOrRemoved();
  }

  private Behavior<Message> onCompaction(Raft.Compaction message) {
    compactLog(message);
    replicator.noteCompacted();
    return this;
  }

  /// Commits the entries that a quorum holds, if the last of them is of this term (paper §5.4.2),
  /// and tells all peers.
  ///
  /// @return whether the commit index has advanced, so that every peer was told
  private boolean advanceCommitIndex() {
    long index = replicator.quorumIndex();
    if (index <= state.commitIndex() || state.log().termAt(index) != state.term()) {
      return false;
    }
    boolean wasFull = proposals.isFull();
    proposals.noteCommitted(index);
    state.commitUpTo(index);
    notices.noteCommit();
    for (MemberId peer : replicator.peers()) {
      if (!replicator.replicate(peer)) {
        replicator.tellCommitted(peer);
      }
    }
    reads.begin(replicator.peers());
    if (wasFull) {
      state.held().releaseProposals().forEach(this::onPropose);
    }
    return true;
  }

  // -- heartbeats

  /// Sends a heartbeat to every peer, unless it may leave this one out.
  private Behavior<Message> onHeartbeatTick() {
    boolean isDue = ++intervalsWithoutHeartbeat >= intervalsBetweenHeartbeats();
    notices.noteHeartbeatInterval();
    proposals.noteHeartbeatInterval();
    if (isDue) {
      intervalsWithoutHeartbeat = 0;
      sendHeartbeats();
    }
    if (proposals.appendChange()) {
      // The others may be a quorum now without the member that the reads wait for.
      reads.confirm(state.self(), reads.round(), replicator.peers());
    }
    return this;
  }

  /// Heartbeats also repeat what may be lost, so none is left out while anything may be overdue.
  /// The notices to a peer end at its match index, so they soon stop if entries to it are lost.
  private int intervalsBetweenHeartbeats() {
    if (!reads.isIdle()) {
      return 1;
    } else if (!transfer.isInProgress() && notices.haveReached(replicator.peers())) {
      return state.settings().busyHeartbeatIntervals();
    }
    return replicator.isIdle() ? state.settings().idleHeartbeatIntervals() : 1;
  }

  private void sendHeartbeats() {
    for (MemberId peer : replicator.peers()) {
      long commit = replicator.commitKnownTo(peer);
      state.tell(peer, new Raft.Heartbeat(state.self(), state.term(), commit, reads.round()));
      transfer.noteHeartbeat(peer);
      if (heardSinceTick.contains(peer)) {
        replicator.repeatWhatMayBeLost(peer);
      }
    }
    heardSinceTick.clear();
    reads.noteAllAsked();
  }

  private Behavior<Message> onHeartbeatReply(Raft.HeartbeatReply reply) {
    hear(reply.from());
    reads.confirm(reply.from(), reply.round(), replicator.peers());
    return this;
  }

  private void hear(MemberId peer) {
    heardSinceQuorumCheck.add(peer);
    heardSinceTick.add(peer);
    transfer.noteHeard(peer);
  }

  /// A leader without a quorum steps down, so that its clients try another member (thesis §6.2). So
  /// does a leader whose quorum answers but stores nothing new.
  private Behavior<Message> onQuorumTimeout() {
    boolean othersAreQuorum = state.membership().hasQuorumIn(heardSinceQuorumCheck);
    heardSinceQuorumCheck.add(state.self());
    boolean hasQuorum = state.membership().hasQuorumIn(heardSinceQuorumCheck);
    replicator.releaseRemoved(heardSinceQuorumCheck);
    boolean stallLasts =
        stallDetector.lasts(
            replicator.quorumIndex(), state.log().lastIndex(), replicator.awaitedBytes());
    heardSinceQuorumCheck.removeIf(stallDetector::isCutOff);
    boolean entriesReachQuorum = state.membership().hasQuorumIn(heardSinceQuorumCheck);
    heardSinceQuorumCheck.clear();
    if (!hasQuorum) {
      state.explain(ElectionCause.LOST_QUORUM);
      return stepDown("lost touch with a quorum");
    }
    if (stallLasts || !entriesReachQuorum) {
      return stepDownAfterStall();
    }
    if (othersAreQuorum && state.isDiskBehind() && !transfer.isInProgress()) {
      transfer.begin(null);
    }
    transfer.checkStore(othersAreQuorum);
    return this;
  }

  private Behavior<Message> onBulkConnectionLost(Raft.BulkConnectionLost lost) {
    stallDetector.noteConnectionLost(lost.to());
    return this;
  }

  /// Votes still reach this member and its log is the longest, so it would usually be elected
  /// again. Therefore another voter stands at once, and this one late.
  private Behavior<Message> stepDownAfterStall() {
    state.explain(ElectionCause.STANDSTILL);
    transfer.startElection();
    leave();
    return Follower.withDelayedElection(
        state,
        "a quorum answers, but has stored no entry for "
            + stallDetector.checks()
            + " election timeouts");
  }

  private Behavior<Message> stepDown(String why) {
    leave();
    return Follower.withoutLeader(state, why);
  }

  // -- reads

  private Behavior<Message> onRead(Raft.Read read) {
    reads.add(read.source().get(), replicator.peers());
    return this;
  }

  private Behavior<Message> onReadRoundTimeout() {
    reads.heartbeatRemainingPeers();
    return this;
  }

  private Behavior<Message> onReadIndex(Raft.ReadIndex request) {
    hear(request.from());
    notices.noteAwaited(request.from(), state.log().lastIndex());
    replicator.tellCommitted(request.from());
    reads.add(request, replicator.peers());
    return this;
  }

  // -- leadership transfer

  private Behavior<Message> onTransferLeadership(Raft.TransferLeadership request) {
    transfer.begin(request.target());
    return this;
  }

  /// Takes proposals again. A leader whose disk stalls steps down instead, so that it does not hold
  /// proposals up with one transfer after the other.
  private Behavior<Message> onTransferTimeout() {
    transfer.abort();
    if (state.isDiskBehind()) {
      return stepDown("its disk stalls");
    }
    proposals.appendForwarded();
    state.held().releaseProposals().forEach(this::onPropose);
    return this;
  }

  // -- elections

  private Behavior<Message> onRequestVote(Raft.RequestVote ask) {
    answerVote(ask);
    return this;
  }

  /// Two leaders in one term break Election Safety, so this member stops.
  private Behavior<Message> secondLeader(Raft.FromLeader rpc) {
    throw new IllegalStateException(
        rpc.from() + " leads term " + state.term() + " as well as " + state.self());
  }
}
