package actors;

import actors.Raft.LeaderTimer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import sampo.raft.MemberId;

/// Decides when a leader sends [Raft.Committed]: the commit index in a message of its own.
///
/// Every AppendEntries has the commit index too. If a client writes again as soon as it has its
/// answer, a notice would be a third of all messages, and only a moment ahead of the next entries.
/// So a notice waits for these, at most [RaftSettings#commitHoldBack], if all of this is true:
///
/// 1. Commits follow each other quickly: more than [#STREAK] in a heartbeat interval.
/// 2. No notice has waited in vain during the last [#STREAK] commits.
/// 3. The peer has no proposal and no read that waits for this index.
///
/// The price is that watchers and serializable reads at a follower can see a write later, by the
/// time of that wait.
final class CommitNotices {

  /// With the default heartbeats, notices do not wait below 160 commits a second.
  static final int STREAK = 16;

  private final RaftState state;

  /// For each peer, the commit index that it was told last.
  private final Map<MemberId, Long> told = new HashMap<>();

  /// For each peer, the index up to which its own clients wait.
  private final Map<MemberId, Long> awaited = new HashMap<>();

  /// The notices that wait. The timer runs while there are any.
  private final Map<MemberId, Long> held = new LinkedHashMap<>();

  /// The peers that have got a notice in this heartbeat interval.
  private final Set<MemberId> noticed = new HashSet<>();

  /// Counts commits, up to twice [#STREAK]. Each heartbeat interval takes [#STREAK] of them away,
  /// and a wait in vain all.
  private int streak;

  CommitNotices(RaftState state) {
    this.state = state;
  }

  long toldTo(MemberId peer) {
    return told.getOrDefault(peer, 0L);
  }

  void noteCommit() {
    streak = Math.min(streak + 1, 2 * STREAK);
  }

  void noteHeartbeatInterval() {
    streak = Math.max(streak - STREAK, 0);
    noticed.clear();
  }

  /// Whether each of these peers has got a notice in this heartbeat interval. A notice takes the
  /// connection of the heartbeats, and restarts the election timeout as they do.
  boolean haveReached(List<MemberId> peers) {
    return noticed.containsAll(peers);
  }

  /// Notes that clients of a peer wait until the log is committed up to `index`.
  void noteAwaited(MemberId peer, long index) {
    awaited.merge(peer, index, Math::max);
  }

  /// Notes that a message has told a peer the commit index.
  void noteTold(MemberId peer, long commit) {
    told.put(peer, commit);
    if (held.remove(peer) != null && held.isEmpty()) {
      state.cancel(LeaderTimer.COMMIT_NOTICE_TIMEOUT);
    }
  }

  /// Tells a peer the commit index, now or soon, unless it knows it.
  void tell(MemberId peer, long commit) {
    if (commit <= toldTo(peer)) {
      return;
    }
    if (!mayWait(peer)) {
      send(peer, commit);
      return;
    }
    if (held.isEmpty()) {
      state.start(LeaderTimer.COMMIT_NOTICE_TIMEOUT, state.settings().commitHoldBack());
    }
    held.put(peer, commit);
  }

  private boolean mayWait(MemberId peer) {
    return streak >= STREAK
        && state.settings().commitHoldBack().isPositive()
        && awaited.getOrDefault(peer, 0L) <= toldTo(peer);
  }

  /// Sends the notices that have waited in vain.
  void sendHeldBack() {
    streak = 0;
    new LinkedHashMap<>(held).forEach(this::send);
  }

  private void send(MemberId peer, long commit) {
    noteTold(peer, commit);
    noticed.add(peer);
    state.tell(peer, new Raft.Committed(state.self(), state.term(), commit));
  }
}
