package actors;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import sampo.raft.MemberId;
import sampo.raft.ReadRounds;
import sampo.raft.proposal.ReadBatch;

/// The read-index requests of a leader: those of its own clients and those of its followers (thesis
/// §6.4).
///
/// 1. A ReadIndex confirms by itself that its sender still follows this leader. Where the two are a
///    quorum, as in a cluster of three, it is answered at once.
/// 2. Other requests wait until an entry of this term is committed and no round is in flight.
/// 3. A round begins for all requests that wait. It notes the commit index and sends a heartbeat
///    with a new round number to the quorum that was quickest when all peers were asked last. The
///    other peers are asked after [RaftSettings#maxHoldBack], or at once if no quorum has answered.
/// 4. Once a quorum has answered that round, the noted index is the read index of its requests. A
///    follower gets it in a reply; the applier serves the leader's own reads.
final class LeaderReads {

  private sealed interface Request {

    /// Reads of this member's clients.
    record Own(ReadBatch reads) implements Request {}

    /// A ReadIndex of a follower.
    record OfFollower(MemberId follower, long readId) implements Request {}
  }

  private final RaftState state;
  private final ReadRounds<Request> rounds;

  /// This member, and the first voters that have answered since all peers were asked, up to a
  /// quorum. It only chooses who is asked: any quorum confirms a round.
  private final Set<MemberId> quickest = new HashSet<>();

  /// The peers that have not been asked in this round. The timer runs while there are any.
  private List<MemberId> remaining = List.of();

  LeaderReads(RaftState state) {
    this.state = state;
    this.rounds = new ReadRounds<>();
    quickest.add(state.self());
  }

  /// The number of the round in flight, or of the last one.
  long round() {
    return rounds.round();
  }

  /// Whether no read waits to be confirmed.
  boolean isIdle() {
    return rounds.isEmpty();
  }

  void add(ReadBatch reads, List<MemberId> peers) {
    if (!reads.isEmpty()) {
      rounds.add(new Request.Own(reads));
      begin(peers);
    }
  }

  /// The follower has sent the request after its reads had arrived, and was in the term of this
  /// leader. So its request is worth as much as its answer to a heartbeat.
  void add(Raft.ReadIndex request, List<MemberId> peers) {
    if (knowsCommitted() && state.membership().hasQuorumIn(Set.of(state.self(), request.from()))) {
      answer(request.from(), request.readId(), state.commitIndex());
    } else {
      rounds.add(new Request.OfFollower(request.from(), request.readId()));
      begin(peers);
    }
  }

  private void answer(MemberId follower, long readId, long index) {
    state.tell(follower, new Raft.ReadIndexReply(state.self(), state.term(), readId, index));
  }

  /// Before an entry of its term is committed, the leader does not know which of the earlier
  /// entries are (thesis §6.4, step 1).
  private boolean knowsCommitted() {
    return state.log().termAt(state.commitIndex()) == state.term();
  }

  /// Begins a round if requests wait.
  void begin(List<MemberId> peers) {
    if (!rounds.canBegin() || !knowsCommitted()) {
      return;
    }
    rounds.begin(state.commitIndex());
    remaining = outsideQuickestQuorum(peers);
    for (MemberId peer : peers) {
      if (!remaining.contains(peer)) {
        ask(peer);
      }
    }
    if (!remaining.isEmpty()) {
      state.start(Raft.LeaderTimer.READ_ROUND_TIMEOUT, state.settings().maxHoldBack());
    }
    confirm(state.self(), rounds.round(), peers);
  }

  private List<MemberId> outsideQuickestQuorum(List<MemberId> peers) {
    return state.settings().maxHoldBack().isPositive() && state.membership().hasQuorumIn(quickest)
        ? peers.stream().filter(peer -> !quickest.contains(peer)).toList()
        : List.of();
  }

  private void ask(MemberId peer) {
    state.tell(peer, new Raft.Heartbeat(state.self(), state.term(), 0, rounds.round()));
  }

  /// Sends the heartbeat of this round to the other peers too, because the quickest are late.
  void heartbeatRemainingPeers() {
    remaining.forEach(this::ask);
    quickest.removeIf(member -> !rounds.isConfirmedBy(member));
    clearRemaining();
  }

  /// Notes that every peer has got a heartbeat with the number of the last round.
  void noteAllAsked() {
    quickest.retainAll(Set.of(state.self()));
    clearRemaining();
  }

  private void clearRemaining() {
    if (!remaining.isEmpty()) {
      remaining = List.of();
      state.cancel(Raft.LeaderTimer.READ_ROUND_TIMEOUT);
    }
  }

  /// Notes the answer of a member to the heartbeat of a round, and answers the requests of the
  /// round once a quorum has answered.
  void confirm(MemberId by, long round, List<MemberId> peers) {
    if (round == rounds.round()
        && state.membership().isVoter(by)
        && !state.membership().hasQuorumIn(quickest)) {
      quickest.add(by);
    }
    var confirmed = rounds.confirm(by, round, state.membership());
    if (confirmed.reads().isEmpty()) {
      return;
    }
    clearRemaining();
    var own = new ArrayList<ReadBatch>();
    for (Request request : confirmed.reads()) {
      switch (request) {
        case Request.Own(var reads) -> own.add(reads);
        case Request.OfFollower(var follower, var readId) ->
            answer(follower, readId, confirmed.index());
      }
    }
    if (!own.isEmpty()) {
      state.serveReadsAt(confirmed.index(), own);
    }
    begin(peers);
  }

  /// Holds the leader's own reads back for the next leader. Followers repeat their requests
  /// themselves.
  void leave() {
    for (Request request : rounds.abandon()) {
      if (request instanceof Request.Own(var reads)) {
        state.held().add(Raft.Read.again(reads));
      }
    }
  }
}
