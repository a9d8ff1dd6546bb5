package process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import process.fixture.Bytes;
import process.fixture.Cluster;
import process.fixture.Folders;
import process.fixture.Member;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;

/// A wiped quorum bootstraps again, and the survivor returns. This class finds claims that do not
/// pass through remoting, or do not reach the status.
@Tag("process")
final class TwoHistoriesTest {

  @RegisterExtension static final Cluster cluster = Cluster.of(3).withElections();

  private static boolean reportsDivergence(Member member) {
    return member.status().getErrorsList().toString().contains("another history");
  }

  @Test
  void theSurvivorKeepsItsDataAndSaysWhyItHasNoLeader() throws IOException {
    Member survivor = cluster.member(2);
    var quorum = cluster.members().subList(0, 2);
    var _ = survivor.kv(Member.TIMEOUT).put(PutRequest.newBuilder().setKey(Bytes.of("k")).build());
    survivor.pause();
    quorum.forEach(Member::kill);
    for (Member member : quorum) {
      Folders.delete(member.flags().dataDir());
      member.start();
    }
    quorum.forEach(Member::awaitServing);

    survivor.resume();

    Awaitility.await("all report it")
        .ignoreExceptions()
        .until(() -> cluster.members().stream().allMatch(TwoHistoriesTest::reportsDivergence));
    Awaitility.await("no leader").until(() -> survivor.status().getLeader() == 0);
    var read = RangeRequest.newBuilder().setKey(Bytes.of("k")).setSerializable(true).build();
    assertThat(survivor.kv(Member.TIMEOUT).range(read).getCount()).isOne();
    assertThat(quorum.getFirst().kv(Member.TIMEOUT).range(read).getCount()).isZero();
  }
}
