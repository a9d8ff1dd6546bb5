package attack;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import process.fixture.Bytes;
import process.fixture.Cluster;
import process.fixture.Member;
import process.fixture.UnfinishedCall;
import sampo.etcd.etcdserverpb.KVGrpc;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;

/// Clients send and ask for more than the members have memory for. Only this class finds many large
/// requests that exhaust a real heap.
@Tag("process")
@Tag("slow")
final class MemoryTest {

  private static final int VALUE_BYTES = 1_400_000;

  /// On a busy machine the members need long for so many bytes, and must not elect leaders instead.
  @RegisterExtension
  static final Cluster cluster =
      Cluster.of(3)
          .withElections()
          .with("-Xmx192m", "--heartbeat-interval=500", "--election-timeout=5000");

  private static PutRequest put(String key, int bytes) {
    return PutRequest.newBuilder()
        .setKey(Bytes.of(key))
        .setValue(ByteString.copyFrom(new byte[bytes]))
        .build();
  }

  private static void assertAllRun() {
    assertThat(cluster.members()).allMatch(Member::isRunning);
  }

  /// A client with a connection of its own, which repeats its put until a member acknowledges it.
  private static void putUntilDone(Member member, PutRequest request, Set<String> refusals) {
    var channel =
        ManagedChannelBuilder.forTarget("dns:///" + member.endpoint()).usePlaintext().build();
    try {
      for (boolean done = false; !done; ) {
        try {
          var _ =
              KVGrpc.newBlockingStub(channel)
                  .withDeadlineAfter(Member.TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                  .put(request);
          done = true;
        } catch (StatusRuntimeException refused) {
          refusals.add(
              String.valueOf(refused.getStatus().getDescription()).replaceAll("\\d+", "N"));
        }
      }
    } finally {
      channel.shutdownNow();
    }
  }

  /// 210 MB of requests at the same time, through members with 192 MB of heap.
  @Test
  void largePutsOfManyClientsAtOnceAreAllServed() throws Exception {
    int clients = 150;
    var refusals = ConcurrentHashMap.<String>newKeySet();
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (int i = 0; i < clients; i++) {
        var member = cluster.member(i % cluster.members().size());
        var request = put("large" + i, VALUE_BYTES);
        threads.execute(() -> putUntilDone(member, request, refusals));
      }
    }
    assertAllRun();
    // A slow disk may need longer than the time limit of requests, but there is memory for all.
    assertThat(refusals).allMatch(refusal -> refusal.startsWith("etcdserver: request timed out"));
    var all =
        RangeRequest.newBuilder()
            .setKey(Bytes.of("large"))
            .setRangeEnd(Bytes.of("largf"))
            .setCountOnly(true)
            .build();
    for (var member : cluster.members()) {
      assertThat(member.kv(Member.TIMEOUT).range(all).getCount()).isEqualTo(clients);
    }
  }

  /// Clients announce requests and do not send them. Others can still put large values.
  @Test
  void unfinishedRequestsDoNotKeepOthersOut() {
    var member = cluster.member(0);
    var unfinished =
        IntStream.range(0, 100)
            .mapToObj(
                _ ->
                    new UnfinishedCall(
                        member.flags().clientPort(), "etcdserverpb.KV/Put", VALUE_BYTES, 16_000))
            .toList();
    for (int i = 0; i < 3; i++) {
      var done = member.kv(Member.TIMEOUT).put(put("beside", VALUE_BYTES));
      assertThat(done.getHeader().getRevision()).isPositive();
    }
    assertThat(unfinished.getFirst().status().getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
    unfinished.forEach(UnfinishedCall::close);
    assertAllRun();
  }
}
