package simulation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Many seeds of the simulation, with clients for leases: no lease expires early, each lease
/// deletes its keys, and all leases expire that no client renews. `ops/simulate --focus LEASES`
/// runs more seeds.
@Tag("seeds")
final class LeaseSimulationTest {

  @Test
  void everySeedKeepsTheGuaranteesOfLeases() {
    assertThat(SimulationTest.run(Focus.LEASES, 60).tally().counts())
        .containsKeys(
            "leases expired",
            "leases revoked",
            "keys deleted with their leases",
            "responses about existing leases",
            "responses about missing leases");
  }

  @Test
  void theSameSeedGivesTheSameHistory() {
    SimulationTest.assertDeterministic(Focus.LEASES, 5);
  }
}
