package sampo.datadir;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import process.fixture.Cluster;
import process.fixture.EtcdCluster;
import process.fixture.Member;
import sampo.etcd.etcdserverpb.PutRequest;

/// This class finds a WAL of a real etcd that [EtcdWalCheck] reads wrongly.
@Tag("process")
final class KilledEtcdTest {

  @RegisterExtension
  static final Cluster cluster = EtcdCluster.newest(1).with("--backend-batch-interval=1h");

  @Test
  void theDatabaseLacksWritesUntilACleanShutdown() {
    Member etcd = cluster.member(0);
    Path member = DataDirectory.of(etcd.flags().dataDir());
    var put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("key")).build();
    for (int i = 0; i < 20; i++) {
      var _ = etcd.kv(Member.TIMEOUT).put(put);
    }
    etcd.kill();
    assertThat(EtcdWalCheck.ofMember(member).line()).contains("lacks the last writes", "puts: ");
    etcd.start();
    etcd.awaitServing();
    etcd.terminate();
    etcd.awaitExit();
    assertThat(EtcdWalCheck.ofMember(member).line()).contains("has all writes");
  }
}
