package process;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import process.fixture.Bytes;
import process.fixture.Cluster;
import process.fixture.Member;
import sampo.etcd.EtcdError;
import sampo.etcd.etcdserverpb.KVGrpc;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;

/// A leader is full with one uncommitted entry. This class finds a rejection that does not pass
/// through remoting, or does not reach the client.
@Tag("process")
final class RejectedForwardsTest {

  @RegisterExtension
  static final Cluster cluster =
      Cluster.of(2)
          .with("-Dsampo.raft.max-uncommitted-bytes=1", "-Dsampo.raft.max-forward-bytes=1000");

  @Test
  void eachWriteAtAFollowerIsAppliedOrRejected() throws InterruptedException {
    Member follower = cluster.awaitFollower();
    var kv = KVGrpc.newFutureStub(follower.channel());
    Set<String> applied = new HashSet<>();
    var put = PutRequest.newBuilder().setValue(Bytes.of("v".repeat(600)));

    var responses =
        IntStream.range(0, 300)
            .mapToObj(i -> kv.put(put.setKey(Bytes.of("k" + i)).build()))
            .toList();

    for (int i = 0; i < responses.size(); i++) {
      try {
        responses.get(i).get();
        applied.add("k" + i);
      } catch (ExecutionException failed) {
        assertThat(failed).hasMessageContaining(EtcdError.TOO_MANY_REQUESTS.text());
      }
    }
    var all = RangeRequest.newBuilder().setKey(Bytes.of("k")).setRangeEnd(Bytes.of("l")).build();
    assertThat(follower.kv(Member.TIMEOUT).range(all).getKvsList())
        .extracting(stored -> stored.getKey().toStringUtf8())
        .hasSizeBetween(1, responses.size() - 1)
        .containsExactlyInAnyOrderElementsOf(applied);
  }
}
