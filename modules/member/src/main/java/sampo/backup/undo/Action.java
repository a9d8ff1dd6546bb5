package sampo.backup.undo;

/// The treatment of a key that differs from its past state.
public enum Action {
  /// The key is gone, and is written again.
  RESTORE,
  /// The key has another value or lease, and gets the past ones.
  REVERT,
  /// The key did not exist, and is deleted.
  REMOVE,
  /// The key has another value or lease, and stays.
  KEEP_CHANGED,
  /// The key did not exist, and stays.
  KEEP_NEWER,
  /// The key is skipped, because its past lease has ended.
  LEASE_ENDED,
  /// The key is skipped, because somebody has written it after the plan was made.
  CONFLICT,
  /// The key is skipped, because the cluster rejects a transaction of its size.
  TOO_LARGE,
  /// The key is skipped, because it is a place in the queue of a lock or an election.
  LOCK,
  /// The key is skipped, because the user may not write it or the other keys of its lease.
  DENIED,
  /// The key stays deleted, because a later revision than those to take back has deleted it.
  KEEP_DELETED;

  public boolean writes() {
    return this == RESTORE || this == REVERT || this == REMOVE;
  }
}
