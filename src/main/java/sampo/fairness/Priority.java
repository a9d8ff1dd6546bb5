package sampo.fairness;

/// The classes of work, the most urgent first.
public enum Priority {
  /// What keeps the cluster and its clients alive: keep-alives, revocations, watch progress.
  CRITICAL,
  /// Requests that read or write little.
  SMALL,
  /// Large reads and writes, watchers that catch up, and password checks.
  BULK
}
