package process;

import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import process.fixture.AcknowledgedPuts;
import process.fixture.Cluster;
import process.fixture.Load;
import process.fixture.Member;

/// The leader is killed under load. The others replace it, and no acknowledged write is lost.
@Tag("process")
final class KillTest {

  private static final int SOME_PUTS = 200;

  @RegisterExtension static final Cluster cluster = Cluster.sharedWithElections();

  @Test
  void aKilledLeaderIsReplacedAndNoAcknowledgedWriteIsLost() {
    try (Load load = Load.start(cluster.members(), "leader")) {
      load.awaitMore(SOME_PUTS);
      Member leader = cluster.awaitLeader();
      leader.kill();
      awaitSuccessor(leader);
      load.awaitMore(SOME_PUTS);
      cluster.heal();
      AcknowledgedPuts acknowledged = load.stop();
      cluster.members().forEach(member -> acknowledged.assertKeptBy(member, "leader"));
    }
  }

  /// Waits until one of the remaining members reports itself as the leader.
  private static void awaitSuccessor(Member dead) {
    List<Member> alive = cluster.members().stream().filter(member -> member != dead).toList();
    Awaitility.await("a new leader")
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(5))
        .until(() -> alive.stream().anyMatch(Member::leads));
  }
}
