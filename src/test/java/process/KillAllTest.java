package process;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import process.fixture.AcknowledgedPuts;
import process.fixture.Cluster;
import process.fixture.Load;
import process.fixture.Member;

/// All members are killed under load, and the cluster recovers. This class finds a write that is
/// acknowledged before it is in the files of any member.
@Tag("process")
@Tag("smoke")
final class KillAllTest {

  private static final int SOME_PUTS = 200;

  /// No member survives that knows the old leader, so the next election is a first one.
  @RegisterExtension static final Cluster cluster = Cluster.shared();

  @Test
  void allMembersMayBeKilledAtOnceAndNoAcknowledgedWriteIsLost() {
    try (Load load = Load.start(cluster.members(), "all")) {
      load.awaitMore(SOME_PUTS);
      cluster.members().forEach(Member::beginKill);
      cluster.members().forEach(Member::awaitExit);
      cluster.heal();
      load.awaitMore(SOME_PUTS);
      AcknowledgedPuts acknowledged = load.stop();
      cluster.members().forEach(member -> acknowledged.assertKeptBy(member, "all"));
    }
  }
}
