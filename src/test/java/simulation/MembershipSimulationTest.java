package simulation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Many seeds of the simulation in which the members of the cluster change. This class finds two
/// disjoint majorities during a membership change.
@Tag("seeds")
final class MembershipSimulationTest {

  @Test
  void everySeedKeepsAllGuarantees() {
    var counts = SimulationTest.run(Focus.MEMBERS, 300).tally().counts();
    assertThat(counts)
        .containsKeys(
            "members changed: ADD",
            "members changed: PROMOTE",
            "members changed: REMOVE",
            "snapshots installed");
  }

  @Test
  void theSameSeedGivesTheSameHistory() {
    SimulationTest.assertDeterministic(Focus.MEMBERS, 10);
  }
}
