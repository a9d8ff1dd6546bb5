package process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import process.fixture.Bytes;
import process.fixture.Cluster;
import process.fixture.Member;
import process.fixture.MemberFlags;
import sampo.etcd.etcdserverpb.MemberAddRequest;

/// This class finds a member that waits because it was added under another spelling of its URL.
@Tag("process")
@Tag("slow")
final class AddedByAddressTest {

  @RegisterExtension static final Cluster cluster = Cluster.of(1).separate();

  @Test
  void aMemberThatIsStartedByItsNameJoinsAndRestarts() {
    Member first = cluster.member(0);
    var flags =
        MemberFlags.alone(
            cluster.folder(), "m2", new MemberFlags.Host("127.0.0.1", "localhost", List.of()));
    assertThat(flags.peerUrl()).contains("localhost");
    var add =
        MemberAddRequest.newBuilder()
            .addPeerURLs(flags.peerUrl().replace("localhost", "127.0.0.1"));
    var _ = first.cluster().memberAdd(add.build());
    String both = MemberFlags.initialCluster(List.of(first.flags(), flags));
    try (var added = new Member(flags.inCluster(both).with("--initial-cluster-state=existing"))) {
      for (String value : List.of("joined", "restarted")) {
        added.start();
        await().ignoreExceptions().until(() -> PageData.put(added, Bytes.of("key"), value) > 0);
        assertThat(PageData.value(first, Bytes.of("key"))).isEqualTo(Bytes.of(value));
        added.kill();
      }
    }
  }
}
