package sampo.tools.verify;

import java.util.List;

/// The result of the linearizability check.
public sealed interface Verdict
    permits Verdict.Linearizable, Verdict.NotLinearizable, Verdict.Undecided {

  /// There is an order of the operations that explains every response.
  ///
  /// @param order such an order of the operations that took effect
  record Linearizable(List<Operation> order) implements Verdict {}

  /// No order of the operations explains the responses.
  ///
  /// @param core a smallest set of operations that contradict each other: without any one of them,
  ///   the rest can be explained
  /// @param context the writes that created the other revisions, for the reader; their times are
  ///   not part of the contradiction
  record NotLinearizable(List<Operation> core, List<Operation> context) implements Verdict {

    @Override
    public String toString() {
      return OperationText.violation(this);
    }
  }

  /// The search gave up.
  ///
  /// @param steps the number of steps of the model that were tried
  record Undecided(long steps) implements Verdict {}
}
