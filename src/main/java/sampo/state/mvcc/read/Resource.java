package sampo.state.mvcc.read;

/// What keys use up in a store.
public enum Resource {
  /// The bytes of their rows.
  QUOTA,
  /// The memory of the index.
  INDEX
}
