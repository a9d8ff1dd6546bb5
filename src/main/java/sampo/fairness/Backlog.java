package sampo.fairness;

import java.util.List;

/// The work that a [FairQueue] delays at one moment, and its totals since it was created.
///
/// @param delays the flows that wait, the longest wait first
/// @param served the number of items that have left the queue to be served
/// @param waitedNanos the sum of their waiting times
/// @param dropped the number of items that were rejected, or whose deadline passed
public record Backlog(List<Delay> delays, long served, long waitedNanos, long dropped) {

  /// The waiting work of one flow in one class.
  ///
  /// @param cost the sum of the costs of its items
  /// @param nanos how long its oldest item has waited
  public record Delay(Flow flow, Priority priority, int items, long cost, long nanos) {}
}
