package actors;

import java.util.HashSet;
import java.util.Set;
import sampo.raft.HardState;
import sampo.raft.MemberId;

/// The members that this process has seen vote or acknowledge entries. The store knows a member
/// only once it has published itself, but one that loses its data before is not new either.
final class Participants {

  private final RaftContext raftContext;
  private final Set<MemberId> seen = new HashSet<>();
  private long announcedIn;

  Participants(RaftContext raftContext, HardState recovered) {
    this.raftContext = raftContext;
    if (recovered.votedFor() != null) {
      seen.add(recovered.votedFor());
    }
  }

  /// Only messages count that follow a durable write. The sender of another one may crash without a
  /// term, and has lost nothing then.
  void note(Raft.Message message) {
    if (message instanceof Raft.Rpc rpc
        && (rpc instanceof Raft.FromLeader
            || rpc instanceof Raft.AppendEntriesAccepted
            || rpc instanceof Raft.RequestVote
            || (rpc instanceof Raft.RequestVoteReply reply && reply.voteGranted()))) {
      seen.add(rpc.from());
    }
  }

  boolean contains(MemberId member) {
    return seen.contains(member);
  }

  /// Whether this member sends its next acknowledgement to all peers, so that they know of it if
  /// the leader is lost too. True once a term, until it has published itself.
  boolean announcesIn(long term) {
    boolean isFirst = term > announcedIn;
    announcedIn = term;
    var bootstrap = raftContext.bootstrap();
    return isFirst && bootstrap.asksFirst() && !bootstrap.known().test(raftContext.self());
  }
}
