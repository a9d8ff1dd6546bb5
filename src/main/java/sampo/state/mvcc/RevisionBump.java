package sampo.state.mvcc;

import sampo.storage.Backend;

/// Raises the revision of a store whose member has given all others up, so that no revision which
/// they may have used is used again.
///
/// The bump counts as one more entry, which no log has, and the store counts as installed at that
/// entry. So at the next startup the log begins after it, as after any snapshot. No member of any
/// release can then build a store without the bump from the log: it has to take this one.
///
/// Only the head changes. A checkpoint of the index has another compact revision and is ignored,
/// and the skipped revisions have no times.
public final class RevisionBump {

  private RevisionBump() {}

  /// Makes the revision at least `firstRevision`, and compacts all earlier ones, in one durable
  /// write. A second call changes nothing.
  ///
  /// @param backend that of a store which is not open, and was synced after the last entry of its
  ///   log. The member must be the only one of its cluster
  /// @param firstRevision 0 for no bump
  public static void apply(Backend backend, long firstRevision) {
    StoreHead head = Recovery.readHead(backend, RowKey.HEAD);
    long revision = Math.max(head.revision(), firstRevision);
    if (firstRevision > 0 && head.compactRevision() < revision) {
      // The next term, because the leader may have appended another entry while it stopped.
      new RestoredRows(backend)
          .finish(
              new StoreHead(revision, revision, head.appliedIndex() + 1, head.appliedTerm() + 1));
    }
  }
}
