package simulation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Many seeds of the simulation in which clients fill the quota.
@Tag("seeds")
final class SpaceSimulationTest {

  @Test
  void everySeedKeepsAllKeysAndResumesWrites() {
    assertThat(SimulationTest.run(Focus.SPACE, 18).tally().counts())
        .containsKeys("writes that failed with PREFIX_FULL", "writes that failed with NO_SPACE");
  }

  @Test
  void theSameSeedGivesTheSameHistory() {
    SimulationTest.assertDeterministic(Focus.SPACE, 2);
  }
}
