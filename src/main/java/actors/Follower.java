package actors;

import actors.Journal.Delivery;
import actors.Raft.ElectionTimer;
import actors.Raft.FollowerTimer;
import actors.Raft.Message;
import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.typed.Behavior;
import org.jspecify.annotations.Nullable;
import sampo.etcd.EtcdError;
import sampo.raft.Entry;
import sampo.raft.EntryId;
import sampo.raft.MemberId;
import sampo.raft.Parts;
import sampo.raft.proposal.ProposalGate;
import sampo.raft.proposal.RequestId;

/// A member that follows the leader of the current term (paper §5.2).
///
/// 1. It appends the leader's entries to its log, and acknowledges them once they are durable.
/// 2. It applies entries up to the commit index that the leader tells.
/// 3. It forwards the proposals of its own clients to the leader.
/// 4. It asks the leader for a read index for the reads of its own clients ([FollowerReads]).
/// 5. It grants at most one vote a term.
///
/// While no leader is known, proposals and reads are held back.
///
/// Next: [PreCandidate] when no leader is heard for an election timeout, [Candidate] when the
/// leader transfers leadership to this member.
final class Follower extends Role {

  private @Nullable MemberId leader;
  private final FollowerReads reads;
  private final Parts<EntryId> parts = new Parts<>();

  private Follower(RaftState state) {
    super(state);
    reads = new FollowerReads(state);
    state.cancelAllTimers();
  }

  /// The first role after a start. A leader, if there is one, sends a heartbeat soon, so the first
  /// election timeout is short by default, and a new cluster elects its leader early. A whole one
  /// avoids needless elections where heartbeats are slow.
  static Follower afterRecovery(RaftState state) {
    var follower = new Follower(state);
    switch (state.settings().firstElection()) {
      case LATE -> state.start(FollowerTimer.LEADER_SILENT, state.settings().electionTimeout());
      case EARLY -> follower.awaitElection();
      case AT_ONCE -> state.start(ElectionTimer.ELECTION_TIMEOUT, Duration.ZERO);
    }
    state.announce(follower.name(), "recovered the log up to " + state.log().last());
    return follower;
  }

  /// A follower of a term whose leader is not known yet.
  ///
  /// @param why the reason for the log
  static Follower ofTerm(RaftState state, String why) {
    var follower = new Follower(state);
    state.start(FollowerTimer.LEADER_SILENT, state.settings().electionTimeout());
    state.announce(follower.name(), why);
    return follower;
  }

  /// A follower after a lost election, or after a leader lost its quorum. Its election timeout has
  /// begun already.
  ///
  /// @param why the reason for the log
  static Follower withoutLeader(RaftState state, String why) {
    var follower = new Follower(state);
    follower.awaitElection();
    state.announce(follower.name(), why);
    return follower;
  }

  /// A former leader that begins an election only after the election timeouts of all others have
  /// passed. It does begin one then, because its log may be the only one that can win.
  ///
  /// @param why the reason for the log
  static Follower withDelayedElection(RaftState state, String why) {
    var follower = new Follower(state);
    var settings = state.settings();
    state.start(
        FollowerTimer.LEADER_SILENT, settings.leaderTimeout().plus(settings.electionTimeout()));
    state.announce(follower.name(), why);
    return follower;
  }

  @Override
  RoleName name() {
    return RoleName.FOLLOWER;
  }

  @Override
  @Nullable MemberId leader() {
    return leader;
  }

  @Override
  Behavior<Message> handle(Message message) {
    return switch (message) {
      case Raft.AppendEntries rpc -> onAppendEntries(rpc);
      case Raft.AppendPart rpc -> onAppendPart(rpc);
      case Raft.InstallSnapshot rpc -> onInstallSnapshot(rpc);
      case Raft.Heartbeat rpc -> onHeartbeat(rpc);
      case Raft.Committed rpc -> onCommitted(rpc);
      case Raft.TimeoutNow _ -> campaignForTransfer();
      case Raft.ReadIndexReply reply -> onReadIndexReply(reply);
      case Raft.ProposalTooLarge refusal ->
          fail(List.of(refusal.request()), EtcdError.REQUEST_TOO_LARGE);
      case Raft.ProposalsRejected rejected ->
          fail(rejected.requests(), EtcdError.TOO_MANY_REQUESTS);
      case Raft.RequestPreVote ask -> answerPreVote(ask);
      case Raft.RequestVote ask -> onRequestVote(ask);
      case Raft.Election _, Raft.ToLeader _, Raft.Bootstrap _, Raft.Claimed _ -> ignore();
      case Raft.Propose propose -> onPropose(propose);
      case Raft.Read read -> onRead(read);
      case Raft.Bookkeeping news -> note(news);
      case Raft.ForLeader _, Raft.Recovered _ -> ignore();
      case FollowerTimer.LEADER_SILENT -> onLeaderSilent();
      case FollowerTimer.READ_RETRY_TIMEOUT -> onReadRetryTimeout();
      case ElectionTimer.ELECTION_TIMEOUT -> onElectionTimeout();
      case Raft.LeaderTimer _, Raft.BootstrapTimer _ -> ignore();
    };
  }

  @Override
  void leave() {
    reads.leave();
  }

  // -- messages of the leader

  private Behavior<Message> onAppendEntries(Raft.AppendEntries rpc) {
    hear(rpc.from());
    EntryId base = state.log().base();
    if (rpc.previous().index() < base.index()) {
      return onCompacted(rpc, base);
    }
    if (!state.log().contains(rpc.previous())) {
      return reject(rpc);
    }
    List<Entry> news = state.log().takeOver(rpc.entries(), state.commitIndex());
    long matchIndex = rpc.previous().index() + rpc.entries().size();
    accept(rpc, news, matchIndex);
    state.commitUpTo(Math.min(rpc.leaderCommit(), matchIndex));
    return this;
  }

  /// Acknowledges the log up to `matchIndex` once it is durable.
  private Behavior<Message> accept(Raft.FromLeader rpc, List<Entry> news, long matchIndex) {
    var accepted = new Raft.AppendEntriesAccepted(state.self(), state.term(), matchIndex);
    state.write(news, List.of(new Delivery(rpc.from(), accepted)));
    if (state.participants().announcesIn(state.term())) {
      var others = state.otherVoters().stream().filter(peer -> !peer.equals(rpc.from()));
      state.write(List.of(), others.map(peer -> new Delivery(peer, accepted)).toList());
    }
    return this;
  }

  /// Takes the entries after the base of the log. Those before are committed and applied, so they
  /// equal the leader's, though this member can no longer compare them.
  private Behavior<Message> onCompacted(Raft.AppendEntries rpc, EntryId base) {
    int known = (int) (base.index() - rpc.previous().index());
    if (known >= rpc.entries().size()) {
      return accept(rpc, List.of(), base.index());
    }
    List<Entry> rest = rpc.entries().subList(known, rpc.entries().size());
    return onAppendEntries(
        new Raft.AppendEntries(rpc.from(), rpc.term(), base, rest, rpc.leaderCommit()));
  }

  /// Acknowledges the log if it reaches the beginning of the leader's. Otherwise fetches a snapshot
  /// from the leader.
  private Behavior<Message> onInstallSnapshot(Raft.InstallSnapshot rpc) {
    hear(rpc.from());
    EntryId base = state.log().base();
    if (base.index() >= rpc.base().index() || state.log().contains(rpc.base())) {
      return accept(rpc, List.of(), Math.max(base.index(), rpc.base().index()));
    }
    state.fetchSnapshot(rpc.from());
    return this;
  }

  /// Collects a large entry. The answer to each part tells the leader that this member is there.
  private Behavior<Message> onAppendPart(Raft.AppendPart rpc) {
    Entry part = rpc.part();
    ByteString data = parts.add(part.id(), part.data(), rpc.offset(), rpc.size());
    if (data != null) {
      var whole = new Entry(part.index(), part.term(), part.kind(), data);
      return onAppendEntries(
          new Raft.AppendEntries(
              rpc.from(), rpc.term(), rpc.previous(), List.of(whole), rpc.leaderCommit()));
    }
    hear(rpc.from());
    state.tell(rpc.from(), new Raft.HeartbeatReply(state.self(), state.term(), 0));
    return this;
  }

  private Behavior<Message> reject(Raft.AppendEntries rpc) {
    var hint = state.log().lastNotAfter(rpc.previous().index(), rpc.previous().term());
    state.tell(
        rpc.from(),
        new Raft.AppendEntriesRejected(state.self(), state.term(), rpc.previous().index(), hint));
    return this;
  }

  private Behavior<Message> onHeartbeat(Raft.Heartbeat rpc) {
    hear(rpc.from());
    if (state.lacksSnapshot()) {
      state.fetchSnapshot(rpc.from());
    }
    state.commitUpTo(rpc.leaderCommit());
    state.tell(rpc.from(), new Raft.HeartbeatReply(state.self(), state.term(), rpc.round()));
    return this;
  }

  private Behavior<Message> onCommitted(Raft.Committed rpc) {
    hear(rpc.from());
    state.commitUpTo(rpc.leaderCommit());
    return this;
  }

  /// Every message of the leader restarts the election timeout.
  private void hear(MemberId from) {
    state.cancel(ElectionTimer.ELECTION_TIMEOUT);
    state.start(FollowerTimer.LEADER_SILENT, state.settings().leaderTimeout());
    if (from.equals(leader)) {
      return;
    }
    if (leader != null) {
      secondLeader(leader, from);
    }
    leader = from;
    state.announce(name(), "follows " + from);
    state.held().releaseProposals().forEach(this::onPropose);
    reads.addHeld(from);
  }

  private void secondLeader(MemberId known, MemberId other) {
    throw new IllegalStateException(known + " and " + other + " both lead term " + state.term());
  }

  // -- elections

  private Behavior<Message> onRequestVote(Raft.RequestVote ask) {
    answerVote(ask);
    if (ask.from().equals(state.hardState().votedFor())) {
      state.cancel(ElectionTimer.ELECTION_TIMEOUT);
      state.start(FollowerTimer.LEADER_SILENT, state.settings().electionTimeout());
    }
    return this;
  }

  private Behavior<Message> onLeaderSilent() {
    leader = null;
    leave();
    awaitElection();
    return this;
  }

  /// Starts the randomized part of the election timeout, so that members rarely stand at the same
  /// time (paper §5.2).
  private void awaitElection() {
    Duration timeout = state.settings().electionTimeout();
    Duration least = Duration.ofNanos(timeout.toNanos() / 10);
    Duration drawn = least.plus(state.someOf(timeout.minus(least).minus(least)));
    state.start(ElectionTimer.ELECTION_TIMEOUT, drawn);
  }

  private Behavior<Message> onElectionTimeout() {
    if (!state.mayStand()) {
      awaitElection();
      return this;
    }
    return PreCandidate.stand(state);
  }

  private Behavior<Message> campaignForTransfer() {
    if (!state.mayStand() || state.storeStalls()) {
      return this;
    }
    leave();
    return Candidate.stand(state, true);
  }

  // -- requests of this member's clients

  private Behavior<Message> fail(List<RequestId> requests, EtcdError reason) {
    requests.forEach(request -> state.fail(request, reason));
    return this;
  }

  private Behavior<Message> onPropose(Raft.Propose propose) {
    if (leader == null) {
      return hold(propose);
    }
    var chunk = new ArrayList<ByteString>();
    long size = 0;
    for (ByteString proposal : state.handOver(propose)) {
      if (!chunk.isEmpty() && size + proposal.size() > state.settings().maxForwardBytes()) {
        forward(leader, chunk);
        chunk = new ArrayList<>();
        size = 0;
      }
      chunk.add(proposal);
      size += proposal.size();
    }
    if (!chunk.isEmpty()) {
      forward(leader, chunk);
    }
    return this;
  }

  private void forward(MemberId to, List<ByteString> proposals) {
    if (proposals.getFirst().size() > state.settings().maxForwardBytes()) {
      forwardInParts(to, proposals.getFirst());
    } else {
      state.tell(
          to, new Raft.ForwardProposals(state.self(), state.term(), state.freshId(), proposals));
    }
  }

  private void forwardInParts(MemberId to, ByteString proposal) {
    long forwardId = state.freshId();
    var request = ProposalGate.requestOf(proposal);
    for (var part : Parts.of(proposal, state.settings().maxForwardBytes())) {
      state.tell(
          to,
          new Raft.ForwardPart(
              state.self(),
              state.term(),
              forwardId,
              request,
              part.data(),
              part.offset(),
              proposal.size()));
    }
  }

  private Behavior<Message> onRead(Raft.Read read) {
    if (leader == null) {
      return hold(read);
    }
    reads.add(read, leader);
    return this;
  }

  private Behavior<Message> onReadIndexReply(Raft.ReadIndexReply reply) {
    reads.onReply(reply);
    return this;
  }

  private Behavior<Message> onReadRetryTimeout() {
    if (leader != null) {
      reads.onTimeout(leader);
    }
    return this;
  }
}
