package simulation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Many seeds of the simulation in which clients repeat and abandon calls of Lock and Campaign.
@Tag("seeds")
final class LockSimulationTest {

  @Test
  void noAbandonedCallTakesAnythingFromAnother() {
    var result = SimulationTest.run(Focus.LOCKS, 20);
    assertThat(result.tally().counts().get(LockSimulation.EXCUSED))
        .isLessThanOrEqualTo(result.runs() / 20);
    assertThat(result.tally().counts())
        .containsKeys("lock calls of the owner", "lock calls abandoned", "locks released");
  }

  @Test
  void theSameSeedGivesTheSameHistory() {
    SimulationTest.assertDeterministic(Focus.LOCKS, 2);
  }
}
