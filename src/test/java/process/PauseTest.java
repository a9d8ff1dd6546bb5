package process;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import process.fixture.Cluster;
import process.fixture.Member;
import process.fixture.Register;

/// Members that are suspended and resumed, as by a long garbage collection or on a suspended
/// virtual machine. This class finds a stale read from a leader whose process was suspended.
@Tag("process")
@Tag("slow")
final class PauseTest {

  private static final Duration PAUSE = Duration.ofSeconds(3);

  @RegisterExtension static final Cluster cluster = Cluster.sharedWithElections();

  /// Clients read from all members, the suspended leader included, while others write through the
  /// other members. A read that begins after a write was acknowledged must return that write.
  @Test
  void aResumedLeaderReturnsNoStaleReads() {
    Member leader = cluster.awaitLeader();
    List<Member> others = cluster.members().stream().filter(member -> member != leader).toList();
    Register register = new Register("paused");
    try (Register.Clients clients = register.start(cluster.members(), others)) {
      clients.awaitWrites(50);
      clients.awaitReads(leader, 50);
      leader.pause();
      long paused = System.nanoTime();
      int missed = register.acknowledged();
      Awaitility.await("the other members serve, and the pause is over")
          .until(() ->
              System.nanoTime() - paused > PAUSE.toNanos()
                  && register.acknowledged() > missed + 50);
      leader.resume();
      clients.awaitReads(leader, 50);
      clients.awaitWrites(50);
    }
    System.out.printf("reads beside a leader that was suspended for %s: %s%n", PAUSE, register);
    assertThat(register.stale()).isEmpty();
    assertThat(leader.isRunning()).as("%s still runs", leader).isTrue();
    assertThat(cluster.awaitLeader()).isIn(cluster.members());
  }
}
