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

  /// The bytes in flight for which a leader waits one check longer, because a slow link is no
  /// stall. With the default election timeout this is 128 kbit/s.
  private static final int BYTES_PER_CHECK = 16_000;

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
    storedIndex = quorumIndex;
    wantedIndex = lastIndex;
    return checks >= MOST + awaitedBytes / BYTES_PER_CHECK;
  }

  /// The number of checks without progress.
  public int checks() {
    return checks;
  }
}
