package attack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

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
import process.fixture.Scrape;
import process.fixture.UnfinishedCall;
import sampo.etcd.etcdserverpb.KVGrpc;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;

/// Clients send and ask for more than the members have memory for. This class finds many large
/// requests that exhaust a real heap.
@Tag("process")
@Tag("slow")
final class MemoryTest {

  private static final int VALUE_BYTES = 1_400_000;

  /// On a busy machine so many bytes take long, so neither a leader nor a request is given up.
  @RegisterExtension
  static final Cluster cluster =
      Cluster.of(3).with("-Xmx192m", "-Dsampo.limits.request-patience=1h");

  @RegisterExtension
  static final Cluster expiring = Cluster.of(1).with("-Dsampo.limits.request-patience=1s");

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

  private static UnfinishedCall unfinishedPut(Member member) {
    int port = member.flags().clientPort();
    return new UnfinishedCall(port, "etcdserverpb.KV/Put", VALUE_BYTES, 16_000);
  }

  /// Clients announce requests and do not send them. Others can put large values meanwhile.
  @Test
  void unfinishedRequestsDoNotKeepOthersOut() {
    var member = cluster.member(0);
    var unfinished = IntStream.range(0, 100).mapToObj(_ -> unfinishedPut(member)).toList();
    await()
        .until(() ->
            Scrape.of(member).values("sampo_").get("sampo_client_connections{}")
                > unfinished.size());
    for (int i = 0; i < 3; i++) {
      var done = member.kv(Member.TIMEOUT).put(put("beside", VALUE_BYTES));
      assertThat(done.getHeader().getRevision()).isPositive();
    }
    unfinished.forEach(UnfinishedCall::close);
    assertAllRun();
  }

  @Test
  void anUnfinishedRequestExpires() {
    try (var call = unfinishedPut(expiring.member(0))) {
      assertThat(call.status().getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
    }
  }
}
