package simulation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Many seeds of the simulation in which clients send their writes again: each takes effect at most
/// once.
@Tag("seeds")
final class WriterSimulationTest {

  @Test
  void everySeedAppliesEachWriteOnce() {
    assertThat(SimulationTest.run(Focus.WRITERS, 100).tally().counts())
        .containsKeys("numbered writes", "repeated writes", "delayed writes refused");
  }

  @Test
  void theSameSeedGivesTheSameHistory() {
    SimulationTest.assertDeterministic(Focus.WRITERS, 5);
  }
}
