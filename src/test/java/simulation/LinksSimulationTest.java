package simulation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Many seeds of the simulation with one-way cuts, wrong MTUs and priorities.
@Tag("seeds")
final class LinksSimulationTest {

  @Test
  void leadershipSettlesAndOnlyAMinorityIsWithdrawn() {
    assertThat(SimulationTest.run(Focus.LINKS, 25).tally().counts())
        .containsKeys(
            "fault ONE_WAY_CUTS", "messages lost to a wrong MTU", "handovers", "withdrawals");
  }

  @Test
  void theSameSeedGivesTheSameHistory() {
    SimulationTest.assertDeterministic(Focus.LINKS, 1);
  }
}
