package actors;

/// The reason for an election, as a member knows it at first hand: a candidate knows why it has
/// started a term, and a leader why it has given one up.
public enum ElectionCause {
  /// The candidate has heard no leader for an election timeout.
  TIMEOUT,
  /// The leader has asked the candidate to take over.
  TRANSFER,
  /// The disk of the leader has stalled.
  STALLED_DISK,
  /// No quorum has answered the leader for an election timeout.
  LOST_QUORUM,
  /// A quorum has answered the leader, but has stored none of its entries.
  STANDSTILL;

  /// Whether this is the reason of a candidate.
  public boolean startsTerm() {
    return this == TIMEOUT || this == TRANSFER;
  }
}
