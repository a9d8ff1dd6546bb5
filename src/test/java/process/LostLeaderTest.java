package process;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import process.fixture.Bytes;
import process.fixture.Cluster;
import process.fixture.Member;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;

/// A put that a follower forwards to a dead leader takes effect exactly once, as soon as there is a
/// new leader. Only this class finds a forwarded put that is lost with a real connection.
@Tag("process")
@Tag("slow")
final class LostLeaderTest {

  private static final ByteString KEY = Bytes.of("lost-leader");

  @RegisterExtension static final Cluster cluster = Cluster.sharedWithElections();

  /// A member that did not propose the put again would fail it after the timeout of requests.
  @Test
  void aPutThroughAFollowerIsDoneByTheNextLeader() {
    Member follower = cluster.awaitFollower();
    put(follower, "before");
    cluster.awaitLeader().kill();
    put(follower, "meanwhile");
    assertThat(version(follower)).isEqualTo(2);
    cluster.heal();
  }

  private static void put(Member member, String value) {
    var put = PutRequest.newBuilder().setKey(KEY).setValue(Bytes.of(value)).build();
    var _ = member.kv(Member.TIMEOUT).put(put);
  }

  private static long version(Member member) {
    var range = RangeRequest.newBuilder().setKey(KEY).build();
    return member.kv(Member.TIMEOUT).range(range).getKvs(0).getVersion();
  }
}
