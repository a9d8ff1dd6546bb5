package sampo.tools.verify;

/// An operation with the constraints that the search has to respect.
///
/// @param operation the request and its outcome
/// @param from the earliest time at which the operation can have taken effect, in nanoseconds
/// @param until the latest such time, in nanoseconds
/// @param required whether the operation must have taken effect
record SearchItem(Operation operation, long from, long until, boolean required) {

  static SearchItem required(Operation operation) {
    return new SearchItem(operation, operation.call(), operation.end(), true);
  }

  static SearchItem optional(Operation operation) {
    return new SearchItem(operation, operation.call(), Operation.NEVER, false);
  }

  /// Returns the same operation without its constraints: it may take effect at any time or never.
  /// If it does, its response must still be right.
  SearchItem unconstrained() {
    return new SearchItem(operation, Long.MIN_VALUE, Operation.NEVER, false);
  }
}
