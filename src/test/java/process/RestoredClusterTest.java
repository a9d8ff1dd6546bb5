package process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import process.fixture.Backups;
import process.fixture.Bytes;
import process.fixture.Cluster;
import process.fixture.DamagedMembers;
import process.fixture.Folders;
import process.fixture.Member;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;

/// The log of a cluster that began with a backup does not contain the content of the backup. A
/// member that has lost it takes the store of another member. `manual.LifeTest` has the restores
/// without later losses.
@Tag("process")
@Tag("long")
final class RestoredClusterTest {

  @RegisterExtension static final Cluster cluster = Cluster.of(3).withElections();

  private static void put(String key) {
    var put = PutRequest.newBuilder().setKey(Bytes.of(key)).setValue(Bytes.of("1")).build();
    assertThat(cluster.awaitLeader().kv(Member.TIMEOUT).put(put).hasHeader()).isTrue();
  }

  private static void assertHas(Member member, String key) {
    var read = RangeRequest.newBuilder().setKey(Bytes.of(key)).setSerializable(true).build();
    assertThat(member.kv(Member.TIMEOUT).range(read).getCount()).as(key).isEqualTo(1);
  }

  private static void restoreAll(Path backup) {
    for (Member member : cluster.members()) {
      member.kill();
      Folders.delete(member.flags().dataDir());
      Backups.restore(backup, member);
    }
    cluster.heal();
  }

  /// A way out after the loss of most journals.
  @Test
  void theStoreOfAMemberWithoutALeaderCanBeSavedAndRestored() throws IOException {
    put("applied everywhere");
    cluster.awaitEverywhere();
    cluster.members().forEach(Member::kill);
    DamagedMembers.damageJournal(cluster.member(0));
    DamagedMembers.damageJournal(cluster.member(1));
    cluster.members().forEach(Member::start);
    Path saved = cluster.folder().resolve("saved without a leader");
    Awaitility.await("a member serves its store")
        .ignoreExceptions()
        .untilAsserted(() -> Backups.save(cluster.member(0), saved));
    assertThat(cluster.member(0).status().getLeader()).isZero();

    restoreAll(saved);
    assertHas(cluster.member(1), "applied everywhere");
  }

  @Test
  void membersOfARestoredClusterReplaceWhatTheyLose() throws IOException {
    put("in the backup");
    Path saved = cluster.folder().resolve("saved");
    Backups.save(cluster.awaitLeader(), saved);
    restoreAll(saved);
    cluster.members().forEach(member -> assertHas(member, "in the backup"));

    Member withoutStore = cluster.awaitFollower();
    withoutStore.kill();
    Folders.delete(withoutStore.flags().dataDir().resolve("member/store"));
    put("meanwhile");
    cluster.heal();
    assertHas(withoutStore, "in the backup");
    assertHas(withoutStore, "meanwhile");

    Member withoutData = cluster.awaitFollower();
    withoutData.kill();
    Folders.delete(withoutData.flags().dataDir());

    put("later");
    cluster.heal();
    assertHas(withoutData, "later");
  }
}
