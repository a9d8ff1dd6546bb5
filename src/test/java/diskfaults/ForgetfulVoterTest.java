package diskfaults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import actors.RoleName;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import process.fixture.Bytes;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.fixture.Nodes;

/// A member whose journal and store have gone back together does not vote. This class has a quorum
/// that would otherwise forget a committed write.
@Tag("slow")
final class ForgetfulVoterTest {

  @Test
  void aMemberWithoutItsLogFilesWaitsForTheOneThatHasTheWrite() throws Exception {
    try (var cluster = new Nodes()) {
      cluster.allowElections();
      cluster.startCluster(3);
      cluster.restart(1);
      cluster.nodes.get(2).close();
      var put = PutRequest.newBuilder().setKey(Bytes.of("k")).build();
      await("a write")
          .ignoreExceptions()
          .until(() -> cluster.nodes.get(0).kv().put(put).join().hasHeader());
      cluster.nodes.get(0).close();
      cluster.nodes.get(1).close();
      try (Stream<Path> files = Files.walk(cluster.flags(1).dataDir())) {
        for (Path log : files.filter(file -> file.toString().endsWith(".log")).toList()) {
          Files.delete(log);
        }
      }

      cluster.nodes.set(2, cluster.start(2));
      cluster.nodes.set(1, cluster.start(1));
      assertThat(cluster.nodes.get(1).status().role()).isEqualTo(RoleName.BOOTSTRAPPING);

      cluster.nodes.set(0, cluster.start(0));
      var get = RangeRequest.newBuilder().setKey(put.getKey()).build();
      for (var node : cluster.nodes) {
        await("the write")
            .ignoreExceptions()
            .until(() -> node.kv().range(get).join().getCount() == 1);
      }
    }
  }
}
