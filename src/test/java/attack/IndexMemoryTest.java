package attack;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import process.fixture.Bytes;
import process.fixture.Cluster;
import process.fixture.FailingCalls;
import process.fixture.Member;
import sampo.etcd.etcdserverpb.CompactionRequest;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.TxnRequest;

/// Each revision takes some bytes of the heap, however small it is. Writes are refused before the
/// heap is full, and a compaction makes room again. [OversizedIndexTest] reaches the same limit
/// with fewer writes.
@Tag("process")
@Tag("long")
final class IndexMemoryTest {

  private static final int KEYS = 128;
  private static final int CLIENTS = 16;

  /// More puts than fit into the heap.
  private static final long MAX_PUTS = 3_000_000;

  @RegisterExtension static final Cluster cluster = Cluster.of(1).with("-Xmx96m");

  private final Member member = cluster.member(0);
  private final AtomicLong puts = new AtomicLong();

  /// Puts a byte to each of some keys.
  private static TxnRequest puts(int client) {
    List<RequestOp> all =
        IntStream.range(0, KEYS)
            .mapToObj(i ->
                PutRequest.newBuilder()
                    .setKey(Bytes.of("k" + client + "/" + i))
                    .setValue(ByteString.copyFrom(new byte[1])))
            .map(put -> RequestOp.newBuilder().setRequestPut(put).build())
            .toList();
    return TxnRequest.newBuilder().addAllSuccess(all).build();
  }

  private String putUntilRefused(int client) {
    var request = puts(client);
    while (puts.get() < MAX_PUTS) {
      try {
        assertThat(member.kv(Member.TIMEOUT).txn(request).getSucceeded()).isTrue();
        puts.addAndGet(KEYS);
      } catch (StatusRuntimeException refused) {
        return String.valueOf(refused.getStatus().getDescription());
      }
    }
    return "never refused";
  }

  @Test
  void revisionsWithoutAByteOfDataAreLimitedToo() throws Exception {
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      var ends =
          IntStream.range(0, CLIENTS)
              .mapToObj(client -> threads.submit(() -> putUntilRefused(client)))
              .toList();
      for (var end : ends) {
        assertThat(end.get()).isEqualTo("etcdserver: mvcc: database space exceeded");
      }
    }
    var all =
        RangeRequest.newBuilder()
            .setKey(Bytes.of("k"))
            .setRangeEnd(Bytes.of("l"))
            .setCountOnly(true);
    var state = member.kv(Member.TIMEOUT).range(all.build());
    assertThat(state.getCount()).isEqualTo((long) KEYS * CLIENTS);
    assertThat(state.getHeader().getRevision()).isGreaterThan(puts.get() / KEYS);
    var compaction =
        CompactionRequest.newBuilder().setRevision(state.getHeader().getRevision()).build();
    assertThat(member.kv(Member.TIMEOUT).compact(compaction).hasHeader()).isTrue();
    Awaitility.await("the alarm ends by itself")
        .ignoreExceptionsInstanceOf(StatusRuntimeException.class)
        .until(() -> FailingCalls.put(member.channel(), "after").hasHeader());
  }
}
