package attack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import process.fixture.Bytes;
import process.fixture.Cluster;
import process.fixture.Member;
import sampo.etcd.EtcdError;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;

/// One member takes requests of 8 MiB, the others of 1.5 MiB. A write that a leader takes reaches
/// all members, and a write that it does not take fails at once. Other writes never stop.
/// `process.BadRequestTest` has the limit of one member.
@Tag("process")
@Tag("long")
@Timeout(300)
final class UnequalLimitsTest {

  private static final int LARGE = 5_000_000;

  @RegisterExtension
  static final Cluster cluster =
      Cluster.of(3).withElections().withOne("m1", "--max-request-bytes=" + (8 << 20));

  private static Member generous() {
    return cluster.member(0);
  }

  private static void put(Member through, String key, int bytes) {
    var value = ByteString.copyFrom(new byte[bytes]);
    var put = PutRequest.newBuilder().setKey(Bytes.of(key)).setValue(value).build();
    assertThat(through.kv(Member.TIMEOUT).put(put).hasHeader()).isTrue();
  }

  private static int sizeOf(Member at, String key) {
    var read = RangeRequest.newBuilder().setKey(Bytes.of(key)).build();
    return at.kv(Member.TIMEOUT).range(read).getKvs(0).getValue().size();
  }

  @Test
  void aLargeWriteReachesAllMembersOrFailsAtOnce() {
    for (Member leader : cluster.members()) {
      cluster.moveLeadership(leader);
      String key = "under " + leader.name();
      if (leader == generous()) {
        put(generous(), key, LARGE);
        cluster.members().forEach(member -> assertThat(sizeOf(member, key)).isEqualTo(LARGE));
      } else {
        assertThatThrownBy(() -> put(generous(), key, LARGE))
            .hasMessageContaining(EtcdError.REQUEST_TOO_LARGE.text());
      }
      cluster.members().forEach(member -> put(member, "small", 100));
    }
  }

  /// The second member has a large entry in its log, and must be able to send it.
  @Test
  void aMemberDeliversWhatItWouldNotTakeItself() {
    Member third = cluster.member(2);
    cluster.moveLeadership(generous());
    third.kill();
    put(generous(), "handed on", LARGE);
    generous().kill();
    third.start();
    third.awaitServing();
    assertThat(sizeOf(third, "handed on")).isEqualTo(LARGE);
    put(third, "small", 100);
    cluster.heal();
    assertThat(cluster.member(1).isRunning()).isTrue();
  }
}
