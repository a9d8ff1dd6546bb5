package simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Many seeds of the simulation, with clients for keys. `ops/simulate` runs more of them. This
/// class finds a rule of Raft that a rare order of messages and crashes breaks.
///
/// The property `simulation.seeds` sets the number of seeds. [LeaseSimulationTest] and
/// [WatchSimulationTest] run a share of that number, because their seeds take longer.
@Tag("seeds")
final class SimulationTest {

  /// Nearly twice the largest seed that a mutation of this workload needs.
  private static final long USUAL_SEEDS = 500;

  private static final long SEEDS = Long.getLong("simulation.seeds", USUAL_SEEDS);
  private static final int THREADS = 2;

  @Test
  void everySeedKeepsAllGuarantees() {
    var began = System.nanoTime();
    var result = run(Focus.KEYS, USUAL_SEEDS);
    System.out.printf(
        Locale.ROOT,
        "figure: simulation: %,d seeds in %.0f s on %d threads, %.1f virtual hours, %,d operations,"
            + " %d faults found%n",
        result.runs(),
        (System.nanoTime() - began) / 1e9,
        THREADS,
        result.virtualNanos() / 3.6e12,
        result.tally().counts().get("operations"),
        result.bad().size());
    // The search for an order of many concurrent writes of unknown outcome may give up.
    assertThat(result.tally().counts().getOrDefault("histories not decided", 0L))
        .isLessThanOrEqualTo(result.runs() / 100);
    if (result.runs() >= 100) {
      assertThat(result.tally().counts()).containsKeys(everyKindOfFault());
    }
  }

  @Test
  void compactionsPastLostEventsKeepAllGuarantees() {
    assertThat(run(Focus.KEYS, Climate.CLEANED, 50).tally().counts())
        .containsKeys("reports of lost events", "compactions of a log", "snapshots installed");
  }

  private static String[] everyKindOfFault() {
    return Stream.concat(
            Stream.of(
                "messages lost",
                "messages duplicated",
                "messages held",
                "elections won",
                "compactions of a log",
                "snapshots installed",
                "members back after the loss of their disk",
                "leaders replaced because their disk stalled"),
            Arrays.stream(Fault.values()).map(fault -> "fault " + fault))
        .toArray(String[]::new);
  }

  /// Runs seeds from 1 on, and fails if one of them has a violation.
  ///
  /// @param usualSeeds the number of seeds if `simulation.seeds` is not set; at least twenty run
  static Seeds run(Focus focus, long usualSeeds) {
    return run(focus, Climate.MIXED, usualSeeds);
  }

  private static Seeds run(Focus focus, Climate climate, long usualSeeds) {
    var seeds = Math.max(20, usualSeeds * SEEDS / USUAL_SEEDS);
    var result = Seeds.run(focus, climate, 1, seeds, THREADS, () -> false);
    assertThat(result.runs()).isEqualTo(seeds);
    assertThat(result.bad().stream().map(bad -> bad.violation().getMessage() + "; " + bad.replay()))
        .isEmpty();
    return result;
  }

  @Test
  void theSameSeedGivesTheSameHistory() {
    assertDeterministic(Focus.KEYS, 20);
  }

  /// Runs some seeds twice, with new and with used [PooledBehavior]s, and compares the histories.
  ///
  /// @param usualSeeds the number of seeds if `simulation.seeds` is not set; at least one runs
  static void assertDeterministic(Focus focus, long usualSeeds) {
    var seeds = Math.max(1, usualSeeds * SEEDS / USUAL_SEEDS);
    var behaviors = new BehaviorPool();
    for (var seed = 1; seed <= seeds; seed++) {
      var first = text(behaviors, focus, seed);
      var second = text(new BehaviorPool(), focus, seed);
      assertThat(second).as("seed %d", seed).isEqualTo(first);
    }
  }

  @Test
  void otherSeedsGiveOtherHistories() {
    var behaviors = new BehaviorPool();
    assertThat(text(behaviors, Focus.KEYS, 1)).isNotEqualTo(text(behaviors, Focus.KEYS, 2));
  }

  private static String text(BehaviorPool behaviors, Focus focus, long seed) {
    return focus.simulation(behaviors, Climate.MIXED, seed, false).run().text();
  }
}
