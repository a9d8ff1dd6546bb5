package sampo.raft;

import java.util.Optional;
import java.util.stream.Stream;

/// The recovery with which a timeline began. It informs operators, and decides nothing.
///
/// @param revision the revision of the state from which the cluster went on, before any bump
/// @param stateMillis a time at which the old cluster had that state, since 1970; 0 if unknown
public record Recovered(Kind kind, long revision, long stateMillis) {

  /// The way in which a cluster was recovered.
  public enum Kind {
    /// `snapshot restore` or `--initial-snapshot`.
    RESTORE(1),
    /// `--auto-restore`, or `--continue-from` beside newer backups.
    AUTOMATIC_RESTORE(2),
    /// `--continue-from` or `--force-new-cluster`.
    CONTINUATION(3);

    /// The number on disk.
    final int code;

    Kind(int code) {
      this.code = code;
    }

    /// Empty for 0, and for a kind of a later release.
    static Optional<Kind> of(long code) {
      return Stream.of(values()).filter(each -> each.code == code).findFirst();
    }
  }
}
