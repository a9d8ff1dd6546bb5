package sampo.startup;

import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The contents of the member's data directory.
public sealed interface Disk {

  /// Whether it has no entries that count.
  default boolean hasNoData() {
    return this instanceof Vacant || this instanceof Removed;
  }

  /// A directory without entries that count.
  enum Vacant implements Disk {
    /// No member has run here.
    EMPTY,
    /// Its member has left the cluster by its own request, or is a pod that its StatefulSet wants
    /// again. So it may ask to be added.
    LEFT,
    /// Its member has started without asking, has no entry yet, and was rejected by a peer.
    REJECTED
  }

  /// An operator has removed its member from the cluster. That holds until the member is added
  /// again, or the directory is emptied.
  ///
  /// @param members the addresses of the other members before the removal; empty if unknown
  record Removed(long clusterId, long memberId, Set<String> members) implements Disk {}

  /// A member or a restore has written here. Files that are not understood count too.
  ///
  /// @param clusterId 0 if unknown
  /// @param voided the value of `--continue-from` with which the cluster has had a leader; empty
  ///   for none
  record Used(long clusterId, String voided) implements Disk {}

  /// A directory of the cluster that `--continue-from` names, after its log and store were read.
  ///
  /// @param state the end of its log, or else of its store; null if it has neither
  /// @param isComplete whether it has both, and its log names it, so that the member can lead
  /// @param members the addresses of the members in its log
  record Inspected(@Nullable DataState state, boolean isComplete, Set<String> members)
      implements Disk {}

  /// The member was interrupted while it carried out a [Decision.Continue].
  record Continuing(long firstRevision) implements Disk {}
}
