package simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sampo.startup.Decision;
import simulation.LifeExcuses.Excuse;

/// Many lives of a cluster. This class finds a startup decision that is wrong after a rare sequence
/// of losses and recoveries.
@Tag("seeds")
final class LifeTest {

  @Test
  void everyLifeKeepsAllRules() {
    var result = SimulationTest.run(Focus.LIVES, 1500);
    if (result.runs() >= 300) {
      assertExcusesAreRare(result.tally().counts());
      assertThat(result.tally().counts())
          .containsKeys(each("event ", LifeEvent.values()))
          .containsKeys(each("locations ", Installation.Locations.values()))
          .containsKeys(each("decision Wait ", Decision.Cause.values()))
          .containsKeys(
              "decision Resume",
              "decision Join CONFIRMED",
              "decision Join REJOINS",
              "decision RequestJoin",
              "decision Bootstrap ASSUMED",
              "decision Bootstrap CONFIRMED",
              "decision BootstrapAlone",
              "decision Restore",
              "decision Restore, declared",
              "decision Continue",
              "decision Reject NOT_ADDED",
              "remedy --continue-from:accept-loss",
              "remedy --continue-from:ignore-silent",
              "remedy --initial-snapshot-accept-loss",
              "machines replaced",
              "member add",
              "removed members switched off",
              "timelines made current",
              "clusters that grow from one",
              "clusters forced",
              "manual restores",
              "members removed",
              "disks rolled back",
              "crashes during a recovery",
              "reads",
              "events",
              "watchers told of a compaction",
              "pauses",
              "partitions",
              "refusal OTHER_CLUSTER",
              "startups after a rejection",
              "reports of diverged peers");
    }
  }

  /// An excuse that is used more often may hide a fault.
  private static void assertExcusesAreRare(Map<String, Long> counts) {
    for (var excuse : Excuse.values()) {
      assertThat(1000.0 * counts.getOrDefault(excuse.counter(), 0L) / counts.get("episodes"))
          .as("uses of %s in 1,000 episodes", excuse)
          .isLessThanOrEqualTo(limit(excuse));
    }
  }

  /// The most uses in 1,000 episodes. The events of a life aim at these cases.
  private static int limit(Excuse excuse) {
    return switch (excuse) {
      case BEGUN_EMPTY -> 125;
      case GIVEN_UP -> 75;
      case OLDER_COPY -> 32;
      case MANUAL_BUMP -> 25;
      case QUORUM_WIPED_WITH_STATE_NEW, UNKNOWN_MEMBER, SECOND_CLUSTER_WITH_SAME_FLAGS -> 10;
      case NO_TRACE, COPY_OF_OTHER_HISTORY -> 4;
      case FLAG_REMOVED, DECLARED_RESTORE_REPEATED -> 2;
    };
  }

  private static String[] each(String prefix, Enum<?>[] values) {
    return Stream.of(values).map(value -> prefix + value).toArray(String[]::new);
  }

  /// Lives beyond the usual seeds that need rare advice, or a rare case of a checker.
  @ParameterizedTest
  @ValueSource(longs = {2964, 3145, 4491, 4935, 9818, 10093, 11218, 14090})
  void aRareLifeKeepsAllRules(long seed) {
    assertThat(Seeds.run(Focus.LIVES, Climate.MIXED, seed, 1, 1, () -> false).bad())
        .extracting(bad -> bad.violation().getMessage())
        .isEmpty();
  }

  @Test
  void theSameSeedGivesTheSameLife() {
    SimulationTest.assertDeterministic(Focus.LIVES, 10);
  }
}
