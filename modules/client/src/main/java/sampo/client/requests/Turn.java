package sampo.client.requests;

/// Whether a request waits for room among the requests in flight ([InFlightLimit]).
public enum Turn {
  AWAITED,

  /// For a rare request, or one that waits most of the time.
  SKIPPED
}
