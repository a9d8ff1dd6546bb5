package attack;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannelBuilder;
import io.grpc.StatusRuntimeException;
import java.io.OutputStream;
import java.util.ArrayList;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import process.fixture.Bytes;
import process.fixture.Cluster;
import process.fixture.Etcdctl;
import process.fixture.FailingCalls;
import process.fixture.Member;
import process.fixture.Scrape;
import sampo.api.grpc.Hoard;
import sampo.api.grpc.RawHttp2;
import sampo.api.http.TestHttpClient;
import sampo.etcd.etcdserverpb.PutRequest;

/// Clients make a member hold as much memory as they can. It refuses them, lives on, and serves
/// others again while they stay. This class finds memory that a client holds outside of the
/// member's budget.
@Tag("process")
@Tag("slow")
final class HoardTest {

  private static final int VALUE_BYTES = 60_000;
  private static final int CONNECTIONS = 5;
  private static final int CALLS = 4000;

  @RegisterExtension static final Cluster cluster = Cluster.of(1).with("-Xmx128m");

  private final Member member = cluster.member(0);

  private void put() {
    var request =
        PutRequest.newBuilder()
            .setKey(Hoard.KEY)
            .setValue(ByteString.copyFrom(new byte[VALUE_BYTES]))
            .build();
    assertThat(member.kv(Member.TIMEOUT).put(request).getHeader().getRevision()).isPositive();
  }

  /// A transaction of some hundred thousand empty conditions needs fifty times its bytes once it is
  /// decoded.
  @Test
  void requestsWithoutAnEndAreNotDecoded() {
    byte[] conditions = new byte[700_000];
    for (int i = 0; i < conditions.length; i += 2) {
      conditions[i] = 0x0a;
    }
    var channel =
        ManagedChannelBuilder.forTarget("dns:///" + member.endpoint()).usePlaintext().build();
    for (int i = 0; i < 30; i++) {
      FailingCalls.begin(channel, "etcdserverpb.KV/Txn", conditions);
    }
    for (int i = 0; i < 10; i++) {
      put();
    }
    channel.shutdownNow();
    assertThat(member.isRunning()).isTrue();
  }

  /// The values are larger than the heap. The Go client in etcdctl checks the message, and writes
  /// the values with a line feed each.
  @Test
  void aResponseAboveTheHeapIsServed() throws Exception {
    Etcdctl.assumeInstalled();
    int keys = 140;
    for (int i = 0; i < keys; i++) {
      var request =
          PutRequest.newBuilder()
              .setKey(Bytes.of("list" + i))
              .setValue(ByteString.copyFrom(new byte[1_000_000]));
      assertThat(member.kv(Member.TIMEOUT).put(request.build()).hasHeader()).isTrue();
    }
    var etcdctl = new Etcdctl(member.endpoint());
    var get = "etcdctl get --prefix list --print-value-only --command-timeout=90s --endpoints=";
    var list = new ProcessBuilder((get + member.endpoint()).split(" ", -1)).start();
    assertThat(list.getInputStream().transferTo(OutputStream.nullOutputStream()))
        .isEqualTo(keys * 1_000_001L);
    assertThat(list.waitFor()).isZero();
    assertThat(
            etcdctl.lines("get", "--prefix", "list", "--sort-by=VALUE", "--limit=1", "--keys-only"))
        .startsWith("list0");
    try (var http = new TestHttpClient(member.flags().clientPort())) {
      // The keys from "list1" to "list2".
      var part = http.post("/v3/kv/range", "{\"key\":\"bGlzdDE=\",\"range_end\":\"bGlzdDI=\"}");
      assertThat(part.body().length()).isGreaterThan(51 * 1_333_333);
      assertThat(part.body().endsWith("],\"count\":\"51\"}")).isTrue();
    }
  }

  @ParameterizedTest
  @EnumSource
  void aMemberServesOthersWhileClientsHoldAllTheyCan(Hoard hoard) throws Exception {
    put();
    var connections = new ArrayList<RawHttp2>();
    for (int i = 0; i < CONNECTIONS; i++) {
      connections.add(hoard.begin(member.flags().clientPort(), CALLS));
    }
    try (var http = new TestHttpClient(member.flags().clientPort())) {
      var health = http.get("/health");
      assertThat(health.statusCode()).as("%s", health.body()).isEqualTo(200);
    }
    Awaitility.await()
        .ignoreExceptionsInstanceOf(StatusRuntimeException.class)
        .untilAsserted(this::put);
    for (var connection : connections) {
      connection.close();
    }
    Awaitility.await("the return of their memory")
        .untilAsserted(() ->
            assertThat(Scrape.of(member).values("sampo_client_memory_bytes").values())
                .singleElement()
                .matches(bytes -> bytes < VALUE_BYTES));
  }
}
