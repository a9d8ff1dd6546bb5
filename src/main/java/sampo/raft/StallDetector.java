package sampo.raft;

import java.util.HashMap;
import java.util.Map;

/// Notices that a quorum answers a leader but stores none of its entries: small messages arrive and
/// large ones do not, or the disks of the peers hang. All writes of the cluster wait then, while
/// everything else looks healthy.
///
/// Such a leader steps down. Another member may reach the quorum that this one does not; and if
/// none does, operators see a cluster without a leader instead of a healthy one.
///
/// 1. A peer whose bulk connection is lost during the stall counts as cut off ([#isCutOff]), so the
///    leader may lose its quorum within seconds.
/// 2. Without that evidence the link may only be thin, and the leader waits far longer ([#lasts]).
public final class StallDetector {

  /// The number of checks without progress after which a leader steps down. With the default
  /// election timeout this is longer than any request waits.
  private static final int MOST = 10;

  /// The bytes in flight for which a leader waits one check longer, because a slow link is no
  /// stall. With the default election timeout this is 128 kbit/s.
  private static final int BYTES_PER_CHECK = 16_000;

  /// The checks for which a lost connection counts. The next one is lost sooner if no byte moves.
  private static final int LOSS_EXPIRES = 5;

  /// For each peer, the check of this stall after which its bulk connection was last lost.
  private final Map<MemberId, Integer> lostAt = new HashMap<>();

  private long storedIndex = -1;
  private long wantedIndex;
  private int checks;

  /// Checks the progress since the last call. The leader calls it once in an election timeout.
  ///
  /// @param quorumIndex the last index that a quorum has stored
  /// @param lastIndex the last index of the leader's log
  /// @param awaitedBytes what must reach a peer before it can store more
  /// @return whether there was no progress for too long
  public boolean lasts(long quorumIndex, long lastIndex, long awaitedBytes) {
    boolean stands = quorumIndex == storedIndex && quorumIndex < wantedIndex;
    checks = stands ? checks + 1 : 0;
    lostAt.values().removeIf(check -> !stands || checks - check > LOSS_EXPIRES);
    storedIndex = quorumIndex;
    wantedIndex = lastIndex;
    return checks >= MOST + awaitedBytes / BYTES_PER_CHECK;
  }

  /// Notes that the bulk connection to a peer has ended. A loss at the very beginning of a stall
  /// has an earlier cause, such as a restart of the peer, and does not count.
  public void noteConnectionLost(MemberId peer) {
    if (checks > 0) {
      lostAt.put(peer, checks);
    }
  }

  /// Whether entries do not reach a peer, by the last call of [#lasts].
  public boolean isCutOff(MemberId peer) {
    return lostAt.containsKey(peer);
  }

  /// The number of checks without progress.
  public int checks() {
    return checks;
  }
}
