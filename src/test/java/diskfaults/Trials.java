package diskfaults;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The trials of one [Scene]. A trial throws an exception for a fourth outcome.
interface Trials {

  /// @param detail the message of a stop
  record Result(Outcome outcome, String detail) {}

  /// All faults that are possible in a trial.
  List<Fault> faults() throws Exception;

  /// @return null if this trial has not had the call or the file of the fault
  @Nullable Result run(Fault fault) throws Exception;

  /// Ends a trial during which the process has crashed.
  default Result afterCrash(Fault fault) throws Exception {
    throw new AssertionError("the process has crashed");
  }

  /// Stops what has run through all trials.
  default void close() {}
}
