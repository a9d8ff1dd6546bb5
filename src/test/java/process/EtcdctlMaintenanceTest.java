package process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import process.fixture.Cluster;
import process.fixture.Etcdctl;
import process.fixture.Member;
import sampo.backup.file.BackupFile;

/// The maintenance commands of etcdctl: snapshots, alarms, hashes and leadership. This class finds
/// a response about maintenance that etcdctl cannot use.
@Tag("process")
@Tag("slow")
final class EtcdctlMaintenanceTest {

  @RegisterExtension static final Cluster cluster = Cluster.sharedWithElections();

  @TempDir private Path folder;

  @BeforeAll
  static void needsEtcdctl() {
    Etcdctl.assumeInstalled();
  }

  private static List<String> ctl(String... words) {
    return new Etcdctl(cluster.endpoints()).lines(words);
  }

  @Test
  void savesAValidSnapshot() throws IOException {
    ctl("put", "backup/key", "value");
    Member member = cluster.awaitLeader();
    Path file = folder.resolve("snapshot");
    new Etcdctl(member.endpoint()).lines("snapshot", "save", file.toString());
    try (var backup = BackupFile.open(file, BackupFile.Digest.REQUIRED)) {
      var status = backup.verify().status();
      assertThat(status.revision()).isGreaterThan(1);
      assertThat(status.keys()).isPositive();
    }
  }

  @Test
  void alarmsCanBeListedAndDisarmed() {
    assertThat(ctl("alarm", "list")).isEmpty();
    assertThat(ctl("alarm", "disarm")).isEmpty();
  }

  @Test
  void defragmentsAllMembers() {
    assertThat(ctl("defrag"))
        .hasSize(3)
        .allMatch(line -> line.startsWith("Finished defragmenting etcd member"));
    ctl("put", "after/defrag", "value");
  }

  @Test
  void membersHaveTheSameHashAtTheSameRevision() {
    ctl("put", "hash/key", "value");
    String revision =
        new Etcdctl(cluster.endpoints())
            .json("get", "hash/key")
            .getAsJsonObject()
            .getAsJsonObject("header")
            .get("revision")
            .getAsString();
    await()
        .ignoreExceptions()
        .untilAsserted(() -> {
          var hashes = new HashSet<Long>();
          var all =
              new Etcdctl(cluster.endpoints()).json("endpoint", "hashkv", "--rev=" + revision);
          for (JsonElement each : all.getAsJsonArray()) {
            hashes.add(each.getAsJsonObject().getAsJsonObject("HashKV").get("hash").getAsLong());
          }
          assertThat(all.getAsJsonArray()).hasSize(3);
          assertThat(hashes).hasSize(1);
        });
  }

  @Test
  void movesLeadershipToAGivenMember() {
    Member leader = cluster.awaitLeader();
    Member other =
        cluster.members().stream().filter(member -> member != leader).findFirst().orElseThrow();
    String id = Long.toHexString(other.status().getHeader().getMemberId());
    assertThat(new Etcdctl(leader.endpoint()).lines("move-leader", id))
        .singleElement()
        .asString()
        .startsWith("Leadership transferred from");
    await().until(() -> cluster.awaitLeader() == other);
  }

  /// The member never starts. Without a vote it does not count for the quorum.
  @Test
  void addsAndRemovesAMember() {
    var etcdctl = new Etcdctl(cluster.endpoints());
    var added = etcdctl.lines("member", "add", "m4", "--peer-urls=http://127.0.0.1:1");
    assertThat(added)
        .anyMatch(line -> line.startsWith("ETCD_INITIAL_CLUSTER=") && line.contains("m4=http"))
        .contains("ETCD_INITIAL_CLUSTER_STATE=\"existing\"");
    String id =
        etcdctl.lines("member", "list").stream()
            .filter(line -> line.contains("unstarted"))
            .map(line -> line.substring(0, line.indexOf(',')))
            .findFirst()
            .orElseThrow();
    assertThat(etcdctl.lines("member", "remove", id))
        .singleElement()
        .asString()
        .contains("removed from cluster");
    var unknown = etcdctl.run("", "member", "remove", "abc");
    assertThat(unknown.err()).contains("etcdserver: member not found");
  }

  @Test
  void everyMemberReportsItsSizeInUse() {
    ctl("put", "size/key", "x".repeat(1000));
    var all = new Etcdctl(cluster.endpoints()).json("endpoint", "status").getAsJsonArray();
    assertThat(StreamSupport.stream(all.spliterator(), false))
        .allMatch(each -> {
          JsonObject status = each.getAsJsonObject().getAsJsonObject("Status");
          long inUse = status.get("dbSizeInUse").getAsLong();
          return inUse > 0 && inUse <= status.get("dbSize").getAsLong();
        });
  }
}
