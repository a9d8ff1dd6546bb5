package diskfaults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import process.fixture.Bytes;
import sampo.SampoNode;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.fixture.Nodes;
import sampo.storage.Volumes;

/// A cleanup empties the files `*.log` of all members at once. This class has a cluster that would
/// lose its quorum for good if each member then replaced its journal.
@Tag("slow")
final class EmptiedLogsTest {

  /// With the default settings they fill two volumes of the journal.
  private static final int KEYS = 40;

  private static final ByteString VALUE = ByteString.copyFrom(new byte[1 << 20]);

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void allMembersGoOnAndRestartWithAllData(int members) throws Exception {
    try (var cluster = new Nodes()) {
      cluster.allowElections();
      cluster.startCluster(members);
      for (int key = 0; key < KEYS; key++) {
        put(cluster.nodes.getFirst(), key);
      }
      assertKeys(cluster, KEYS);
      for (int member = 0; member < members; member++) {
        assertThat(new Volumes(journal(cluster, member)).all()).hasSizeGreaterThan(2);
      }

      emptyLogs(cluster.directory);
      for (int member = 0; member < members; member++) {
        Path journal = journal(cluster, member);
        await("the compaction of the log").until(() -> new Volumes(journal).all().size() == 1);
      }
      put(cluster.nodes.getFirst(), KEYS);
      assertKeys(cluster, KEYS + 1);

      cluster.nodes.forEach(SampoNode::close);
      for (int member = 0; member < members; member++) {
        cluster.nodes.set(member, cluster.start(member));
        assertThat(journal(cluster, member).resolveSibling("journal.damaged")).doesNotExist();
      }
      assertKeys(cluster, KEYS + 1);
    }
  }

  /// The newest come first, so that no member writes to a mapped file while it is shortened.
  private static void emptyLogs(Path directory) throws IOException {
    List<Path> logs;
    try (Stream<Path> files = Files.walk(directory)) {
      logs = files.filter(file -> file.toString().endsWith(".log")).sorted().toList();
    }
    for (Path log : logs.reversed()) {
      try {
        Files.write(log, new byte[0], StandardOpenOption.TRUNCATE_EXISTING);
      } catch (NoSuchFileException _) {
        // Its member has already compacted the log.
      }
    }
  }

  private static Path journal(Nodes cluster, int member) {
    return cluster.flags(member).dataDir().resolve("member/journal");
  }

  private static void put(SampoNode node, int key) {
    var put = PutRequest.newBuilder().setKey(Bytes.of("" + key)).setValue(VALUE).build();
    await("a write").ignoreExceptions().until(() -> node.kv().put(put).join().hasHeader());
  }

  private static void assertKeys(Nodes cluster, int count) {
    var all = RangeRequest.newBuilder().setKey(Bytes.of("0")).setRangeEnd(Bytes.of(":")).build();
    for (var node : cluster.nodes) {
      var response =
          await("a read").ignoreExceptions().until(() -> node.kv().range(all).join(), _ -> true);
      assertThat(response.getKvsList()).hasSize(count).allMatch(kv -> kv.getValue().equals(VALUE));
    }
  }
}
