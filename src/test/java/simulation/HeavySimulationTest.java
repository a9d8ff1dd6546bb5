package simulation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Many seeds of the simulation in which a heavy client overfills the proposal queues.
@Tag("seeds")
final class HeavySimulationTest {

  @Test
  void everySeedKeepsAllGuaranteesAndRejectsTheHeavyClientFirst() {
    var counts = SimulationTest.run(Focus.HEAVY, 25).tally().counts();
    assertThat(counts.get("heavy writes rejected")).isPositive();
    assertThat(counts).containsKey("modest writes behind a heavy client");
  }

  @Test
  void theSameSeedGivesTheSameHistory() {
    SimulationTest.assertDeterministic(Focus.HEAVY, 2);
  }
}
