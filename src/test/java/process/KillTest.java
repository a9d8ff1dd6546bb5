package process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.watch.WatchResponse;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import process.fixture.AcknowledgedPuts;
import process.fixture.Bytes;
import process.fixture.Cluster;
import process.fixture.Jetcd;
import process.fixture.Load;
import process.fixture.Member;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;

/// The leader is killed under load, and the others replace it. No acknowledged write is lost, a put
/// that a follower forwards to the dead leader takes effect once, and a watch of jetcd continues.
@Tag("process")
final class KillTest {

  private static final int SOME_PUTS = 200;
  private static final String NAME = "lost-leader";
  private static final ByteString KEY = Bytes.of(NAME);

  @RegisterExtension static final Cluster cluster = Cluster.sharedWithElections();

  private final List<Long> watchedVersions = new CopyOnWriteArrayList<>();

  @Test
  void aKilledLeaderIsReplacedAndNoWriteOrEventIsLost() {
    long first = put(cluster.awaitFollower());
    var fromFirst = WatchOption.builder().withRevision(first).build();
    try (var jetcd = Jetcd.of(cluster).build();
        var _ = jetcd.getWatchClient().watch(Jetcd.bytes(NAME), fromFirst, this::onEvents);
        Load load = Load.start(cluster.members(), "leader")) {
      await("the first event").until(() -> !watchedVersions.isEmpty());
      load.awaitMore(SOME_PUTS);
      Member leader = cluster.awaitLeader();
      Member follower = cluster.member(leader == cluster.member(0) ? 1 : 0);

      leader.kill();
      // A follower that did not propose it again would fail it after the timeout of requests.
      put(follower);
      var read = RangeRequest.newBuilder().setKey(KEY).build();
      assertThat(follower.kv(Member.TIMEOUT).range(read).getKvs(0).getVersion()).isEqualTo(2);
      load.awaitMore(SOME_PUTS);
      put(follower);
      await().untilAsserted(() -> assertThat(watchedVersions).containsExactly(1L, 2L, 3L));

      cluster.heal();
      AcknowledgedPuts acknowledged = load.stop();
      cluster.members().forEach(member -> acknowledged.assertKeptBy(member, "leader"));
    }
  }

  private void onEvents(WatchResponse response) {
    response.getEvents().forEach(event -> watchedVersions.add(event.getKeyValue().getVersion()));
  }

  /// Returns the revision.
  private static long put(Member at) {
    var put = PutRequest.newBuilder().setKey(KEY).build();
    return at.kv(Member.TIMEOUT).put(put).getHeader().getRevision();
  }
}
