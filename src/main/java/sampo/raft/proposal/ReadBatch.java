package sampo.raft.proposal;

/// Reads of this member's clients that are served together, at one read index.
@FunctionalInterface
public interface ReadBatch {

  /// Runs the reads. The applier calls it once the store has applied the read index.
  void serve();

  /// Called by the Raft actor once it has the read index. Must not block.
  default void indexed() {}

  /// Called by the applier when it has taken the batch from its mailbox. Must not block.
  default void received() {}

  /// Whether all its reads have timed out. An actor then drops the batch, or its memory would grow
  /// for as long as a fault lasts.
  default boolean isExpired() {
    return false;
  }

  /// Whether there is nothing to serve, so that no read index is needed.
  default boolean isEmpty() {
    return false;
  }
}
