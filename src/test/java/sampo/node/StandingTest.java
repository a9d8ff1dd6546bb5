package sampo.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import sampo.api.ask.AskProtocol.Failed;
import sampo.api.ask.AskProtocol.NotStarted;
import sampo.config.Survivor;
import sampo.remoting.Capability;

/// Whether a member bootstraps a cluster depends on what other releases say and understand.
final class StandingTest {

  @Test
  void aMemberOfRelease030GetsAndSendsItsTexts() {
    var joins = new Failed("this member has no data");
    var bootstraps =
        new Failed("this member has no data, and would bootstrap the cluster f0000000000000ab");
    var standing = new Standing.Bootstraps(0xf000_0000_0000_00abL);

    assertThat(Standing.Joins.WITHOUT_BACKUPS.encode(Set.of())).isEqualTo(joins);
    assertThat(Standing.decode(joins)).isEqualTo(Standing.Joins.WITHOUT_BACKUPS);
    assertThat(standing.encode(Set.of())).isEqualTo(bootstraps);
    assertThat(Standing.decode(bootstraps)).isEqualTo(standing);
  }

  @Test
  void aMemberOfRelease030WaitsForAProcessWhoseStandingItDoesNotKnow() {
    for (var standing :
        List.of(
            Standing.Joins.WITH_BACKUPS,
            new Standing.Restores(),
            new Standing.GivesWay(new Survivor("m1", 2)))) {
      assertThat(Standing.decode(standing.encode(Set.of()))).isEqualTo(new Standing.Silent());
    }
  }

  @Test
  void eachStandingIsReadAsItWasWritten() {
    for (var standing :
        List.of(
            Standing.Joins.WITHOUT_BACKUPS,
            Standing.Joins.WITH_BACKUPS,
            new Standing.Bootstraps(-1),
            new Standing.Restores(),
            new Standing.GivesWay(new Survivor("m@1", -2)))) {
      var response = standing.encode(Capability.all());
      assertThat(response).isInstanceOf(NotStarted.class);
      assertThat(Standing.decode(response)).isEqualTo(standing);
    }
  }

  @Test
  void aProcessThatIsNotUnderstoodMayHaveData() {
    for (String text :
        List.of(
            "this member has no data yet",
            "this member has no data, and would bootstrap the cluster ?",
            "this member has no data, and would bootstrap the cluster 10000000000000000")) {
      assertThat(Standing.decode(new Failed(text))).isEqualTo(new Standing.Silent());
    }
  }
}
