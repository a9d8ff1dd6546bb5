package simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import sampo.startup.Decision;

/// Many lives of a cluster. Only this class finds a startup decision that is wrong after a rare
/// sequence of losses and recoveries.
@Tag("seeds")
final class LifeTest {

  @Test
  void everyLifeKeepsAllRules() {
    var result = SimulationTest.run(Focus.LIVES, 1500);
    if (result.runs() >= 300) {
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
              "remedy :accept-loss",
              "remedy :ignore-silent",
              "remedy for two clusters",
              "clusters that grow from one",
              "clusters forced",
              "manual restores",
              "members removed",
              "disks rolled back",
              "crashes during a recovery",
              "pauses",
              "partitions",
              "refusal OTHER_CLUSTER",
              "startups after a rejection",
              "reports of diverged peers");
    }
  }

  private static String[] each(String prefix, Enum<?>[] values) {
    return Stream.of(values).map(value -> prefix + value).toArray(String[]::new);
  }

  @Test
  void theSameSeedGivesTheSameLife() {
    SimulationTest.assertDeterministic(Focus.LIVES, 10);
  }
}
