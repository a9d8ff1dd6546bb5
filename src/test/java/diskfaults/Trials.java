package diskfaults;

import org.jspecify.annotations.Nullable;

/// Numbered trials of one kind. A trial throws an exception for a fourth outcome.
interface Trials {

  /// @param detail the message of a stop
  record Result(Outcome outcome, String detail) {}

  /// @return null if there is no such trial, and no later one
  @Nullable Result run(int number) throws Exception;

  /// The fault of the last trial; empty if it had none.
  String fault();

  /// Ends a trial during which the process has crashed.
  default Result afterCrash() throws Exception {
    throw new AssertionError("the process has crashed");
  }
}
