package sampo.fairness;

/// The classes of work, the most urgent first.
public enum Priority {
  /// Work that keeps the cluster and its clients alive, such as revocations and watch progress.
  CRITICAL,
  /// Requests that read or write little.
  SMALL,
  /// Large reads and writes, watchers that catch up, and password checks.
  BULK
}
