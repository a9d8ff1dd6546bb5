package sampo.tools.probe;

import java.util.Collection;
import java.util.List;
import java.util.function.BooleanSupplier;
import sampo.tools.verify.leases.LeaseHistory;
import sampo.tools.verify.watches.EventHistory;
import sampo.tools.verify.watches.EventHistoryChecker;
import sampo.tools.verify.watches.StreamTranscript;

/// Adds clients and their checks to one run of a [Probe]. Tests use it for clients that must not
/// run on a cluster in production, such as those that compact or change permissions. Without it,
/// they would test a copy of the checks that `sampo verify` ships.
interface Extension {

  Extension NONE = new Extension() {};

  /// The state that the added clients share with the others.
  ///
  /// @param before the last store revision before the workload
  record Context(
      Plan plan,
      long before,
      Endpoints endpoints,
      Recorder recorder,
      ReceivedEvents receivedEvents,
      Collection<LeaseHistory> leases,
      BooleanSupplier isStopped) {}

  /// Returns the clients to run, each in its own thread. It is called once, before other methods.
  default List<Runnable> clients(Context context) {
    return List.of();
  }

  /// Returns the highest revision that the clients may have compacted, or 0.
  default long compactRevision() {
    return 0;
  }

  /// Returns the events that the clients saved before they compacted them.
  default List<StreamTranscript> savedEvents() {
    return List.of();
  }

  /// Declares the compactions and puts of the clients, before any event is checked.
  default void declare(EventHistory events, EventHistoryChecker writes) {}

  /// Checks what the clients recorded. It runs after all other checks, so it may compact.
  default void check(SideChecker checker, long lastRevision) {}

  /// Returns the subjects that were checked, for the report.
  default List<SideFindings.Subject> subjects() {
    return List.of();
  }
}
