package actors;

import actors.Raft.LeaderTimer;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import sampo.raft.MemberId;

/// Transfers leadership to another member (thesis §3.10).
///
/// 1. The leader takes no more proposals.
/// 2. It replicates its log until the target holds all of it.
/// 3. It sends the target a TimeoutNow, which starts an election that other members may grant at
///    once. The target's vote request ends this leader's term.
/// 4. If no such request arrives within an election timeout, the leader takes proposals again.
final class LeadershipTransfer {

  /// The election timeouts between two transfers because of one stall of the store.
  private static final int STORE_RETRY_CHECKS = 10;

  /// A peer that responds at all has done so to one of this many heartbeats.
  private static final int LATEST_HEARTBEATS = 2;

  private final RaftState state;
  private final Replicator replicator;
  private @Nullable MemberId target;
  private long stalledChecks;

  /// For each peer, the heartbeats that were sent since its last message.
  private final Map<MemberId, Integer> unanswered = new HashMap<>();

  LeadershipTransfer(RaftState state, Replicator replicator) {
    this.state = state;
    this.replicator = replicator;
  }

  boolean isInProgress() {
    return target != null;
  }

  /// Starts a transfer, in place of one that is in progress. A target that cannot lead is ignored.
  ///
  /// @param requested the next leader; null for the responding voter whose log is longest
  /// @return whether there is another member that can lead
  boolean begin(@Nullable MemberId requested) {
    MemberId next = requested == null ? successor() : requested;
    if (next == null || next.equals(state.self()) || !state.membership().isVoter(next)) {
      return false;
    }
    target = next;
    state.start(LeaderTimer.TRANSFER_TIMEOUT, state.settings().electionTimeout());
    state.announce(RoleName.LEADER, "hands over to " + next);
    tellIfComplete(next);
    return true;
  }

  /// Lets a voter stand although it lacks entries, for a leader that cannot replicate them. It wins
  /// only with the votes of a quorum that lacks them too, so none of them is committed.
  void startElection() {
    MemberId next = successor();
    if (next != null) {
      state.tell(next, new Raft.TimeoutNow(state.self(), state.term()));
    }
  }

  /// In an idle cluster the log of a voter that is down stays as long as any. A voter that is only
  /// late, by less than an election timeout, is the second choice.
  private @Nullable MemberId successor() {
    MemberId prompt = furthestWithin(LATEST_HEARTBEATS);
    var settings = state.settings();
    return prompt != null
        ? prompt
        : furthestWithin(settings.electionTimeout().dividedBy(settings.heartbeatInterval()));
  }

  private @Nullable MemberId furthestWithin(long heartbeats) {
    return replicator.furthest(peer -> unanswered.getOrDefault(peer, 0) < heartbeats);
  }

  /// Notes that a heartbeat was sent to a peer.
  void noteHeartbeat(MemberId peer) {
    unanswered.merge(peer, 1, Integer::sum);
  }

  /// Notes any message of a peer.
  void noteHeard(MemberId peer) {
    unanswered.remove(peer);
  }

  /// Starts a transfer if the store stalls. Called once in an election timeout. If the store of the
  /// target stalls too, it declines; this leader then stays, and serves as soon as the disks do.
  void checkStore(boolean othersAreQuorum) {
    if (!state.storeStalls()) {
      stalledChecks = 0;
    } else if (othersAreQuorum && !isInProgress() && stalledChecks++ % STORE_RETRY_CHECKS == 0) {
      var _ = begin(null);
    }
  }

  /// Notes that a peer has acknowledged entries.
  void noteAccepted(MemberId peer) {
    if (peer.equals(target)) {
      tellIfComplete(peer);
    }
  }

  private void tellIfComplete(MemberId next) {
    if (replicator.isComplete(next)) {
      state.tell(next, new Raft.TimeoutNow(state.self(), state.term()));
    }
  }

  /// Gives the transfer up.
  void abort() {
    target = null;
    state.announce(RoleName.LEADER, "could not hand over");
  }
}
