package simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Many seeds of the simulation in which clients fill the quota or the disk.
@Tag("seeds")
final class SpaceSimulationTest {

  /// The runs must reach each rule, and excuses must stay the exception.
  @Test
  void everySeedKeepsTheRulesOfAFullStore() {
    var counts = SimulationTest.run(Focus.SPACE, 18).tally().counts();
    var rules = new TreeMap<>(counts);
    rules.keySet().removeIf(what -> !what.matches("(excused|modest|previous|compactions).*"));
    System.out.println("figure: simulation of space: " + rules);

    assertThat(counts)
        .containsKeys(
            "writes that failed with PREFIX_FULL",
            "writes that failed with NO_SPACE",
            "forwarded proposals that a full leader has rejected",
            "modest writes in the reserved room",
            "restarts after which the twin compacts",
            "compactions of old history",
            "compactions of old, archived history",
            "compactions for room, of young history",
            "compactions for room, of unarchived history",
            "previous values received after their compaction");
    assertThat(sum(counts, "excused: modest writes"))
        .isLessThan(sum(counts, "modest writes that had no excuse to fail"));
    assertThat(sum(counts, "excused: losses of a watcher"))
        .isLessThan(sum(counts, "previous values received") / 10);
    assertThat(sum(counts, "excused: rejections"))
        .isLessThan(sum(counts, "forwarded proposals that a full leader") / 100);
  }

  private static long sum(Map<String, Long> counts, String prefix) {
    return counts.entrySet().stream()
        .filter(count -> count.getKey().startsWith(prefix))
        .mapToLong(Map.Entry::getValue)
        .sum();
  }

  @Test
  void theSameSeedGivesTheSameHistory() {
    SimulationTest.assertDeterministic(Focus.SPACE, 2);
  }
}
