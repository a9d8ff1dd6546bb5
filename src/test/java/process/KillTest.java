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

/// Members are killed under load. No acknowledged write is lost, and the cluster recovers by
/// itself. Only this class finds a write that is acknowledged before it is in the files, also when
/// all members are killed at once.
@Tag("process")
final class KillTest {

  private static final int SOME_PUTS = 200;

  @RegisterExtension static final Cluster cluster = Cluster.shared();

  @Test
  void aKilledLeaderIsReplacedAndNoAcknowledgedWriteIsLost() {
    try (Load load = Load.start(cluster.members(), "leader")) {
      load.awaitMore(SOME_PUTS);
      Member leader = cluster.awaitLeader();
      leader.kill();
      awaitSuccessor(leader);
      load.awaitMore(SOME_PUTS);
      cluster.heal();
      assertKept(load.stop(), "leader");
    }
  }

  @Test
  @Tag("slow")
  void allMembersMayBeKilledAtOnceAndNoAcknowledgedWriteIsLost() {
    try (Load load = Load.start(cluster.members(), "all")) {
      load.awaitMore(SOME_PUTS);
      cluster.members().forEach(Member::kill);
      cluster.heal();
      load.awaitMore(SOME_PUTS);
      assertKept(load.stop(), "all");
    }
  }

  private static void assertKept(AcknowledgedPuts acknowledged, String prefix) {
    System.out.printf("%d acknowledged puts under %s/%n", acknowledged.size(), prefix);
    for (Member member : cluster.members()) {
      acknowledged.assertKeptBy(member, prefix);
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
