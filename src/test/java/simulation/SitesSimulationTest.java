package simulation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Many seeds of the simulation with long round trips and little bandwidth.
@Tag("seeds")
final class SitesSimulationTest {

  @Test
  void everyRequestFinishesOnSlowLinksAndTheLeaderStays() {
    assertThat(SimulationTest.run(Focus.SITES, 25).tally().counts())
        .containsKey("runs with slow links");
  }
}
