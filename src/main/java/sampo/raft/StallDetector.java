package sampo.raft;

/// Notices that a quorum answers a leader but stores none of its entries: small messages arrive and
/// large ones do not, or the disks of the peers hang. All writes of the cluster wait then, while
/// everything else looks healthy.
///
/// Such a leader steps down. Another member may reach the quorum that this one does not; and if
/// none does, operators see a cluster without a leader instead of a healthy one.
public final class StallDetector {

  /// The number of checks without progress after which a leader steps down. With the default
  /// election timeout this is longer than any request waits.
  private static final int MOST = 10;

  private long storedIndex = -1;
  private long wantedIndex;
  private int checks;

  /// Checks the progress since the last call. The leader calls it once in an election timeout.
  ///
  /// @param quorumIndex the last index that a quorum has stored
  /// @param lastIndex the last index of the leader's log
  /// @return whether there was no progress for too long
  public boolean lasts(long quorumIndex, long lastIndex) {
    boolean stands = quorumIndex == storedIndex && quorumIndex < wantedIndex;
    checks = stands ? checks + 1 : 0;
    storedIndex = quorumIndex;
    wantedIndex = lastIndex;
    return checks >= MOST;
  }

  /// The number of checks without progress.
  public int checks() {
    return checks;
  }
}
