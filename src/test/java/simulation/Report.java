package simulation;

import checkers.Violation;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The result of a run.
///
/// @param violation the first violation; null if there was none
/// @param tally counters of events
/// @param virtualNanos the virtual duration of the run
/// @param story builds the text of [#text]
record Report(
    Focus focus,
    Climate climate,
    long seed,
    @Nullable Violation violation,
    Tally tally,
    long virtualNanos,
    Supplier<String> story) {

  /// The trace and the history of the clients.
  String text() {
    return story.get();
  }

  boolean isGood() {
    return violation == null;
  }

  /// The command that repeats the run and shows every message of it.
  String replay() {
    var what = focus == Focus.KEYS ? "" : " --focus " + focus;
    var kind = climate == Climate.MIXED ? "" : " --climate " + climate;
    return "ops/simulate --from " + seed + " --seeds 1 --trace" + what + kind;
  }
}
