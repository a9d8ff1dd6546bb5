package actors;

import actors.Raft.ElectionTimer;
import actors.Raft.Message;
import java.time.Duration;
import org.apache.pekko.actor.typed.Behavior;
import org.jspecify.annotations.Nullable;
import sampo.raft.Ballot;
import sampo.raft.MemberId;

/// A member that asks whether it would win an election before it starts a new term (thesis §9.6).
/// Without this phase, a member that returns from a partition would depose a working leader.
///
/// Next: [Candidate] if a quorum would vote for it, else [Follower].
final class PreCandidate extends Role {

  private final Ballot ballot;

  private PreCandidate(RaftState state) {
    super(state);
    this.ballot = new Ballot(state.membership());
  }

  /// Asks the other members, unless this one may no longer stand.
  static Behavior<Message> stand(RaftState state) {
    if (!state.mayStand()) {
      return Follower.withoutLeader(state, "may not stand for election");
    }
    state.cancelAllTimers();
    Duration half = Duration.ofNanos(state.settings().electionTimeout().toNanos() / 2);
    state.start(ElectionTimer.ELECTION_TIMEOUT, half.plus(state.someOf(half)));
    var candidate = new PreCandidate(state);
    state.announce(candidate.name(), "no leader heard");
    for (MemberId peer : state.otherVoters()) {
      state.tell(peer, new Raft.RequestPreVote(state.self(), state.term() + 1, state.log().last()));
    }
    return candidate.onVote(state.self(), true);
  }

  @Override
  RoleName name() {
    return RoleName.PRE_CANDIDATE;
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
      case Raft.RequestPreVoteReply reply -> onPreVoteReply(reply);
      case Raft.RequestPreVote ask -> answerPreVote(ask);
      case Raft.RequestVote ask -> onRequestVote(ask);
      case Raft.RequestVoteReply _, Raft.ReadIndexReply _ -> ignore();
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

  private Behavior<Message> onPreVoteReply(Raft.RequestPreVoteReply reply) {
    boolean granted = reply.voteGranted() && reply.term() == state.term() + 1;
    if (reply.voteGranted() && !granted) {
      return this;
    }
    noteVote(reply.from(), state.term() + 1, granted);
    return onVote(reply.from(), granted);
  }

  private Behavior<Message> onElectionTimeout() {
    noteMissing(ballot, state.term() + 1);
    return stand(state);
  }

  private Behavior<Message> onVote(MemberId voter, boolean granted) {
    return switch (ballot.count(voter, granted)) {
      case OPEN -> this;
      case WON -> Candidate.stand(state, false);
      case LOST -> Follower.withoutLeader(state, "lost the pre-vote");
    };
  }

  private Behavior<Message> followerOf(Raft.FromLeader rpc) {
    return Follower.ofTerm(state, "hears " + rpc.from()).handle(rpc);
  }

  /// A granted vote restarts the election timeout, a refused one does not: otherwise a candidate
  /// that cannot win would keep this member from standing (Figure 2, Rules for Followers).
  private Behavior<Message> onRequestVote(Raft.RequestVote ask) {
    answerVote(ask);
    return ask.from().equals(state.hardState().votedFor())
        ? Follower.ofTerm(state, "voted for " + ask.from())
        : this;
  }
}
