package process;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import process.fixture.Cluster;
import process.fixture.DamagedMembers;
import process.fixture.Load;
import process.fixture.Member;

/// The leader's periodic comparison of all stores (`--corrupt-check-time`). This class finds a
/// comparison that accuses a sound member during writes, compactions and a restart, or misses a
/// corrupt one.
@Tag("process")
@Tag("slow")
final class PeriodicCheckTest {

  @RegisterExtension
  static final Cluster cluster =
      Cluster.of(3)
          .withElections()
          .with("--corrupt-check-time=200ms", "--compact-hash-check-time=200ms");

  private final DamagedMembers damaged = new DamagedMembers(cluster);

  @Test
  void onlyADamagedMemberGetsAnAlarm() throws Exception {
    try (Load load = Load.start(cluster.members(), "sound")) {
      for (int i = 0; i < 5; i++) {
        load.awaitMore(20);
        damaged.compact(damaged.put("now", "1"));
      }
      cluster.awaitLeader().kill();
      load.awaitMore(50);
      cluster.heal();
      load.awaitMore(50);
      assertThat(load.stop()).isNotNull();
    }
    assertThat(damaged.alarms()).isEmpty();
    assertThat(damaged.hashes()).hasSize(1);
    for (Member member : cluster.members()) {
      assertThat(member.log()).noneMatch(line -> line.contains("differ"));
    }
    damaged.put("damaged", "sound");
    Member victim = cluster.awaitFollower();
    damaged.damage(victim, "damaged");
    cluster.heal();
    damaged.awaitRepair(victim);
    Awaitility.await("no alarm for a second")
        .during(Duration.ofSeconds(1))
        .until(() -> damaged.alarms().isEmpty());
  }
}
