package process;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import process.fixture.Cluster;
import process.fixture.DamagedMembers;
import process.fixture.Member;
import process.fixture.MemberFlags;
import process.fixture.Processes;
import process.fixture.Program;

/// A member whose stored data were changed on disk is detected by the other members, and repaired
/// as docs/operations.md describes. This class finds a check of hashes that misses a changed store,
/// or accuses a sound one.
@Tag("process")
@Tag("slow")
final class CorruptionTest {

  @RegisterExtension
  static final Cluster cluster = Cluster.of(3).withElections().with("--compact-hash-check-time=1s");

  private final DamagedMembers damaged = new DamagedMembers(cluster);

  /// The check after a compaction is on by default.
  @Test
  void aCompactionRevealsADamagedMemberWhichReplacesItsStore() {
    damaged.put("of the compaction", "sound");
    Member victim = cluster.awaitFollower();
    damaged.damage(victim, "of the compaction");
    cluster.heal();
    assertThat(damaged.hashes()).hasSize(2);
    damaged.compact(damaged.put("more", "1"));
    damaged.awaitRepair(victim);
  }

  @Test
  @Tag("long")
  void aLeaderWithOtherDataThanTheOthersReplacesItsStore() {
    damaged.put("of the leader", "sound");
    Member victim = cluster.awaitLeader();
    damaged.damage(victim, "of the leader");
    cluster.heal();
    cluster.moveLeadership(victim);
    damaged.compact(damaged.put("more", "1"));
    damaged.awaitRepair(victim);
  }

  @Test
  void theInitialCheckLetsADamagedMemberReplaceItsStoreIfItMay() {
    damaged.put("of the start", "sound");
    Member victim = cluster.awaitFollower();
    damaged.damage(victim, "of the start");
    MemberFlags checking = victim.flags().with("--feature-gates=InitialCorruptCheck=true");
    MemberFlags flags = checking.with("-Dsampo.store.self-repair=off");
    Processes.Result refused = Processes.run(Map.of(), "", Program.SAMPO.command(flags.words()));
    assertThat(refused.exitCode()).as("%s", refused).isEqualTo(1);
    assertThat(refused.out() + refused.err())
        .contains("the data in " + victim.flags().dataDir().resolve("member").resolve("store"))
        .contains("a majority of members")
        .containsIgnoringCase("operations.md");

    Member checked = new Member(Program.SAMPO, checking, cluster.folder().resolve("checked.log"));
    checked.start();
    checked.awaitServing();
    checked.close();
    cluster.heal();
    assertThat(damaged.hashes()).hasSize(1);
    assertThat(damaged.alarms()).isEmpty();
  }
}
