package sampo.state.mvcc.read;

/// The limited resources of a store.
public enum Resource {
  /// The bytes of their rows.
  QUOTA,
  /// The memory of the index.
  INDEX
}
