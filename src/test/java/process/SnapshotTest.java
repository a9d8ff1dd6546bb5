package process;

import static org.assertj.core.api.Assertions.assertThat;
import static process.fixture.ShortLogs.INSTALLED;
import static process.fixture.ShortLogs.PUTS;
import static process.fixture.ShortLogs.put;

import java.io.IOException;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import process.fixture.Bytes;
import process.fixture.Cluster;
import process.fixture.Member;
import process.fixture.ShortLogs;
import sampo.etcd.etcdserverpb.LeaseGrantRequest;
import sampo.etcd.etcdserverpb.LeaseGrpc;
import sampo.etcd.etcdserverpb.LeaseTimeToLiveRequest;
import sampo.etcd.etcdserverpb.RangeRequest;

/// The logs of the members are short. A member that lacks more than they have takes the store of
/// the leader. This class finds faults in the transfer of a real store, and in the startup with it.
@Tag("process")
@Tag("slow")
final class SnapshotTest {

  @RegisterExtension static final Cluster cluster = ShortLogs.of(Cluster.of(3).withElections());

  @Test
  void aMemberThatLacksMoreThanTheLogHasTakesTheStoreOfTheLeader() throws IOException {
    Member leader = cluster.awaitLeader();
    Member behind = cluster.awaitFollower();
    long lease =
        LeaseGrpc.newBlockingStub(leader.channel())
            .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(1000).build())
            .getID();
    behind.kill();
    put(leader, "behind", PUTS, lease);
    ShortLogs.awaitTruncation(leader);
    behind.start();
    awaitInstalled(behind);
    awaitEqual(leader, behind);
    assertThat(count(behind, "behind")).isEqualTo(PUTS);
    var remaining = LeaseTimeToLiveRequest.newBuilder().setID(lease).setKeys(true).build();
    assertThat(
            LeaseGrpc.newBlockingStub(behind.channel()).leaseTimeToLive(remaining).getKeysCount())
        .isEqualTo(PUTS);

    put(behind, "after", 1, 0);
    behind.kill();
    behind.start();
    behind.awaitServing();
    awaitEqual(leader, behind);
    assertThat(count(behind, "after")).isEqualTo(1);
  }

  private static long count(Member member, String prefix) {
    var range =
        RangeRequest.newBuilder()
            .setKey(Bytes.of(prefix))
            .setRangeEnd(Bytes.of(prefix + "~"))
            .setSerializable(true)
            .setCountOnly(true);
    return member.kv(Member.TIMEOUT).range(range.build()).getCount();
  }

  private static void awaitInstalled(Member member) {
    Awaitility.await("the store of another member")
        .until(() -> member.log().stream().anyMatch(line -> line.contains(INSTALLED)));
    member.awaitServing();
  }

  private static void awaitEqual(Member one, Member other) {
    Awaitility.await("equal stores")
        .ignoreExceptions()
        .until(() -> one.hash().getHash() == other.hash().getHash());
  }
}
