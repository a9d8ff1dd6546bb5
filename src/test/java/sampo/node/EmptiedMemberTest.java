package sampo.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import process.fixture.Bytes;
import process.fixture.Folders;
import sampo.SampoNode;
import sampo.cli.transfer.SnapshotCommand;
import sampo.config.InvalidSettings;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.fixture.Nodes;

/// Members with the state `new` lose their data after their cluster has got another id. This class
/// finds one that bootstraps the cluster of its flags again, or that cannot find its way back.
@Tag("slow")
final class EmptiedMemberTest {

  private static void put(SampoNode node) {
    assertThat(
            node.kv().put(PutRequest.newBuilder().setKey(Bytes.of("k")).build()).join().hasHeader())
        .isTrue();
  }

  private static void awaitKey(SampoNode node) {
    var get = RangeRequest.newBuilder().setKey(Bytes.of("k")).build();
    var found = await().ignoreExceptions().until(() -> node.kv().range(get).get(), _ -> true);
    assertThat(found.getCount()).isOne();
  }

  private static void empty(Nodes cluster, int member) {
    cluster.nodes.get(member).close();
    Folders.delete(cluster.flags(member).dataDir());
  }

  private static void snapshot(String... words) {
    assertThat(new CommandLine(SnapshotCommand.class).execute(words)).isZero();
  }

  @Test
  void oneOfARestoredClusterJoinsItEachTime() throws Exception {
    try (var cluster = new Nodes()) {
      cluster.startCluster(3);
      put(cluster.nodes.getFirst());
      String backup = cluster.directory.resolve("backup.db").toString();
      snapshot("save", backup, "--endpoints=" + cluster.clientUrl(0));
      for (int member = 0; member < 3; member++) {
        empty(cluster, member);
        snapshot("restore", backup, "--data-dir=" + cluster.flags(member).dataDir());
      }
      cluster.allowElections();
      for (int member = 0; member < 3; member++) {
        cluster.nodes.set(member, cluster.start(member));
      }
      cluster.nodes.forEach(Nodes::awaitReady);
      for (int member : List.of(1, 0)) {
        empty(cluster, member);
        cluster.restart(member);
        awaitKey(cluster.nodes.get(member));
      }
      cluster.restart(1);
    }
  }

  @Test
  void oneBesideAForcedSurvivorStopsAndJoinsAsItAdvises() throws Exception {
    try (var cluster = new Nodes()) {
      cluster.startCluster(3);
      put(cluster.nodes.getFirst());
      empty(cluster, 1);
      empty(cluster, 2);
      cluster.restart(0, "--force-new-cluster");
      // The refusal arrives before or after the ports are open.
      try (var emptied = cluster.start(1)) {
        await().until(() -> emptied.awaitEnd() == 1);
      } catch (InvalidSettings rejected) {
        assertThat(rejected).hasMessageContaining("--initial-cluster-state=auto");
      }
      cluster.restart(1, "--initial-cluster-state=auto");
      awaitKey(cluster.nodes.get(1));
    }
  }
}
