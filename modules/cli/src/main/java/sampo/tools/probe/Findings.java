package sampo.tools.probe;

import java.time.Duration;
import java.util.List;
import sampo.tools.verify.Verdict;

/// The results of a workload.
///
/// @param length the time for which the clients were running
/// @param judging the time that the linearizability check took
public record Findings(
    Plan plan,
    List<Call> calls,
    Duration length,
    RevisionSpan span,
    Verdict verdict,
    Durability durability,
    SideFindings sideFindings,
    Duration judging) {

  /// The revisions that the store created during the workload.
  ///
  /// @param before the last revision before the workload
  /// @param last the last revision that any client saw
  /// @param ofOthers the number of revisions in between that other clients created
  public record RevisionSpan(long before, long last, long ofOthers) {}

  /// Returns whether the cluster served requests at all, and no guarantee that was checked is
  /// broken.
  public boolean holds() {
    return verdict instanceof Verdict.Linearizable
        && !(durability instanceof Durability.Lost)
        && sideFindings.holds()
        && isServed();
  }

  /// Returns whether both a write and a linearizable read succeeded.
  public boolean isServed() {
    return hasWritten() && hasRead();
  }

  /// Returns whether a write succeeded. Otherwise nothing is known about durability.
  boolean hasWritten() {
    return calls.stream().anyMatch(call -> call.succeeded() && call.kind().writes());
  }

  /// Returns whether a linearizable read succeeded. Otherwise nothing is known about the order of
  /// requests.
  boolean hasRead() {
    return calls.stream().anyMatch(call -> call.succeeded() && call.kind() == Kind.READ);
  }
}
