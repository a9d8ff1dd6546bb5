package sampo.tools.probe;

import java.util.List;
import sampo.tools.verify.Violation;

/// The results of the side clients.
public sealed interface SideFindings {

  /// There were no side clients.
  record NotRun() implements SideFindings {}

  /// The results could not be judged: the event history is compacted, or no member answered.
  record Unread(String reason) implements SideFindings {}

  /// The results were judged.
  ///
  /// @param watches numbers about watchers
  /// @param leases numbers about leases
  /// @param added what an [Extension] checked
  /// @param violations all broken guarantees
  record Judged(Watches watches, Leases leases, List<Subject> added, List<Violation> violations)
      implements SideFindings {}

  /// @param happened the number of events
  /// @param received how many events all watchers received together
  /// @param streams the number of watch streams, with those that read the event history at the end
  /// @param broken streams that failed, or on which no response arrived for too long
  /// @param compacted streams with a watcher that a compaction canceled
  /// @param full whether the watchers stopped early because no more events could be kept
  record Watches(
      int happened, long received, int streams, int broken, int compacted, boolean full) {}

  /// @param granted the number of leases
  /// @param renewals the number of successful grants and renewals
  /// @param revoked the number of revocations
  /// @param keys the number of puts that attached a key
  /// @param others the number of puts without a lease or with `ignore_lease`
  record Leases(int granted, long renewals, long revoked, long keys, long others) {}

  /// @param name the name in the list of the subjects whose guarantees were kept
  /// @param counts a line for the report
  record Subject(String name, String counts) {}

  /// Returns whether no guarantee is known to be broken.
  default boolean holds() {
    return switch (this) {
      case NotRun _, Unread _ -> true;
      case Judged(_, _, _, var violations) -> violations.isEmpty();
    };
  }
}
