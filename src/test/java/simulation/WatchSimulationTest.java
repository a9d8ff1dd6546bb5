package simulation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Many seeds of the simulation, with clients for watches: each watcher receives all events that it
/// has asked for, once and in order, from any member. `ops/simulate --focus WATCHES` runs more
/// seeds. This class finds an event that a rare order of messages loses or repeats.
@Tag("seeds")
final class WatchSimulationTest {

  @Test
  void everySeedKeepsTheGuaranteesOfWatches() {
    assertThat(SimulationTest.run(Focus.WATCHES, 150).tally().counts())
        .containsKeys(
            "events received",
            "watchers of the past",
            "watchers of now",
            "watchers of the future",
            "fragments received",
            "progress notifications of streams",
            "progress notifications of watchers",
            "watchers canceled",
            "watchers canceled by compactions",
            "watchers canceled by changes of rights",
            "events for a guest");
  }

  @Test
  void theSameSeedGivesTheSameHistory() {
    SimulationTest.assertDeterministic(Focus.WATCHES, 5);
  }
}
