package actors;

import actors.Journal.Delivery;
import actors.Raft.ElectionTimer;
import actors.Raft.Message;
import java.time.Duration;
import java.util.ArrayList;
import org.apache.pekko.actor.typed.Behavior;
import org.jspecify.annotations.Nullable;
import sampo.raft.Ballot;
import sampo.raft.MemberId;

/// A member that stands for election in a new term (paper §5.2). It votes for itself, asks the
/// other members for their votes once its own is durable, and counts the answers.
///
/// Next: [Leader] with the votes of a quorum; [Follower] if another member leads the term;
/// [PreCandidate] if the term passes without a leader.
final class Candidate extends Role {

  private final Ballot ballot;

  private Candidate(RaftState state) {
    super(state);
    this.ballot = new Ballot(state.membership());
  }

  /// Starts a term and votes for itself. Its own vote counts, and the other members are asked, once
  /// term and vote are durable.
  ///
  /// @param transfer the leader asked for this election (thesis §3.10)
  static Candidate stand(RaftState state, boolean transfer) {
    state.cancelAllTimers();
    Duration timeout = state.settings().electionTimeout();
    state.start(ElectionTimer.ELECTION_TIMEOUT, timeout.plus(state.someOf(timeout)));
    long term = state.term() + 1;
    var asks = new ArrayList<Delivery>();
    asks.add(new Delivery(state.self(), new Raft.RequestVoteReply(state.self(), term, true)));
    for (MemberId peer : state.otherVoters()) {
      asks.add(
          new Delivery(
              peer, new Raft.RequestVote(state.self(), term, state.log().last(), transfer)));
    }
    state.startTerm(term, state.self(), asks);
    state.explain(transfer ? ElectionCause.TRANSFER : ElectionCause.TIMEOUT);
    var candidate = new Candidate(state);
    state.announce(candidate.name(), transfer ? "asked to by the leader" : "stands for election");
    return candidate;
  }

  @Override
  RoleName name() {
    return RoleName.CANDIDATE;
  }

  @Override
  @Nullable MemberId leader() {
    return null;
  }

  @Override
  void leave() {}

  @Override
  Behavior<Message> handle(Message message) {
    return switch (message) {
      case Raft.RequestVoteReply reply -> onVoteReply(reply);
      case Raft.RequestPreVote ask -> answerPreVote(ask);
      case Raft.RequestVote ask -> onRequestVote(ask);
      case Raft.RequestPreVoteReply _, Raft.TimeoutNow _, Raft.ReadIndexReply _ -> ignore();
      case Raft.FromLeader rpc -> followerOf(rpc);
      case Raft.ToLeader _, Raft.Bootstrap _ -> ignore();
      case Raft.Propose propose -> hold(propose);
      case Raft.Read read -> hold(read);
      case Raft.Bookkeeping news -> note(news);
      case Raft.ForLeader _, Raft.Recovered _, Raft.Claimed _ -> ignore();
      case ElectionTimer.ELECTION_TIMEOUT -> onElectionTimeout();
      case Raft.FollowerTimer _, Raft.LeaderTimer _, Raft.BootstrapTimer _ -> ignore();
    };
  }

  private Behavior<Message> onVoteReply(Raft.RequestVoteReply reply) {
    noteVote(reply.from(), state.term(), reply.voteGranted());
    return switch (ballot.count(reply.from(), reply.voteGranted())) {
      case OPEN -> this;
      case WON -> Leader.lead(state);
      case LOST -> Follower.withoutLeader(state, "lost the election");
    };
  }

  private Behavior<Message> onElectionTimeout() {
    noteMissing(ballot, state.term());
    return PreCandidate.stand(state);
  }

  private Behavior<Message> followerOf(Raft.FromLeader rpc) {
    return Follower.ofTerm(state, "lost to " + rpc.from()).handle(rpc);
  }

  private Behavior<Message> onRequestVote(Raft.RequestVote ask) {
    answerVote(ask);
    return this;
  }
}
