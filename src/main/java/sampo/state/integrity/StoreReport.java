package sampo.state.integrity;

import org.jspecify.annotations.Nullable;
import sampo.state.mvcc.KeyHash;
import sampo.state.mvcc.View;

/// A member's report of its store.
///
/// @param appliedIndex the index of the last Raft entry that is applied to the store
/// @param revision the store revision after that entry
/// @param compactRevision the revision of the last compaction after that entry; -1 if there was
///   none
/// @param lastRefused the index of the newest entry that the member has refused because of a bug; 0
///   if there is none
/// @param hash the requested hash, which may be older than the other numbers; null if the store has
///   not reached its revision yet, or has been compacted further
public record StoreReport(
    long appliedIndex,
    long revision,
    long compactRevision,
    long lastRefused,
    @Nullable KeyHash hash) {

  static StoreReport of(View now, long lastRefused, @Nullable KeyHash hash) {
    return new StoreReport(
        now.appliedIndex(), now.revision(), now.compactRevision(), lastRefused, hash);
  }

  /// Whether this store has applied at least as many entries as another one, but has a lower
  /// revision or a lower compact revision, or has not refused an entry that the other has. This is
  /// impossible if both have applied the same log.
  public boolean isShortOf(StoreReport other) {
    return appliedIndex >= other.appliedIndex
        && (revision < other.revision
            || compactRevision < other.compactRevision
            || lastRefused < other.lastRefused);
  }
}
