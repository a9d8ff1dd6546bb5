package sampo.tools.probe;

/// The kinds of requests to the shared keys.
public enum Kind {
  /// A put of a unique value.
  PUT("put"),
  /// A deletion of one key.
  DELETE("delete"),
  /// A put if the key still has the last known revision, otherwise a read of it.
  COMPARE_AND_SWAP("compare-and-swap"),
  /// A transaction that puts one value to two keys.
  PAIR("txn of two puts"),
  /// A linearizable read of one key, by a range or by a transaction that only compares.
  READ("linearizable read"),
  /// A serializable read of one key.
  STALE_READ("serializable read"),
  /// A linearizable read of all keys.
  RANGE("range"),
  /// A serializable read of all keys.
  STALE_RANGE("serializable range");

  private final String text;

  Kind(String text) {
    this.text = text;
  }

  /// Returns whether a request of this kind may write.
  public boolean writes() {
    return switch (this) {
      case PUT, DELETE, COMPARE_AND_SWAP, PAIR -> true;
      case READ, STALE_READ, RANGE, STALE_RANGE -> false;
    };
  }

  @Override
  public String toString() {
    return text;
  }
}
