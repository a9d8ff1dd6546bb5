package sampo.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.net.HostAndPort;
import com.google.common.util.concurrent.Futures;
import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import process.fixture.Bytes;
import process.fixture.TroubledMember;
import sampo.api.http.TestHttpClient;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.KVGrpc;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.TxnRequest;

/// A running member delays a heavy client instead of rejecting it, and reports that.
final class HeavyClientTest {

  private static final ByteString FIRST = ByteString.copyFromUtf8("pods/0");
  private static final ByteString END = ByteString.copyFromUtf8("pods0");

  @RegisterExtension static final TroubledMember member = new TroubledMember("--metrics=extensive");

  @Test
  void transactionsThatWriteAndListSeeTheirOwnRevision() {
    member.put("pods/", 0, 400, 4000);
    var kv = KVGrpc.newFutureStub(member.channel());
    var all = RangeRequest.newBuilder().setKey(FIRST).setRangeEnd(END);
    var txn =
        TxnRequest.newBuilder()
            .addSuccess(RequestOp.newBuilder().setRequestRange(all.clone().clearRangeEnd()))
            .addSuccess(RequestOp.newBuilder().setRequestPut(PutRequest.newBuilder().setKey(FIRST)))
            .addSuccess(RequestOp.newBuilder().setRequestRange(all))
            .build();
    for (var call : IntStream.range(0, 20).mapToObj(_ -> kv.txn(txn)).toList()) {
      var response = Futures.getUnchecked(call);
      long revision = response.getHeader().getRevision();
      var list = response.getResponses(2).getResponseRange().getKvsList();
      assertThat(response.getHeader().getMemberId()).isNotZero();
      assertThat(response.getResponses(0).getResponseRange().getKvs(0).getModRevision())
          .isLessThan(revision);
      assertThat(list).hasSize(400);
      assertThat(list.getFirst().getModRevision()).isEqualTo(revision);
    }
    var before = Futures.getUnchecked(kv.range(all.build())).getKvsList();
    var delete = DeleteRangeRequest.newBuilder().setKey(FIRST).setRangeEnd(END).setPrevKv(true);
    var deleted = Futures.getUnchecked(kv.deleteRange(delete.build()));
    assertThat(deleted.getPrevKvsList().equals(before)).isTrue();
    assertThat(deleted.getDeleted()).isEqualTo(400);
  }

  /// Lists that are not read hold their connection's share of the memory. So its other lists wait
  /// for as long as the test needs, however fast or slow the machine is.
  @Test
  void topDoctorAndTheMetricsSayWhoIsDelayedAndWhy() throws Exception {
    member.put("large/", 0, 4, 1_000_000);
    var list = RangeRequest.newBuilder().setKey(Bytes.of("large/")).setRangeEnd(Bytes.of("large0"));
    var heavy =
        NettyChannelBuilder.forTarget(member.endpoint())
            .usePlaintext()
            .flowControlWindow(64 << 10)
            .build();
    try {
      var client = "127.0.0.1:" + localPort(heavy);
      for (int i = 0; i < 100; i++) {
        var call = heavy.newCall(KVGrpc.getRangeMethod(), CallOptions.DEFAULT);
        call.start(new ClientCall.Listener<>() {}, new Metadata());
        call.sendMessage(list.build());
        call.halfClose();
      }
      var port = HostAndPort.fromString(member.endpoint()).getPort();
      var finding = client + " has waited [\\d,]+ ms for memory for large responses";
      try (var http = new TestHttpClient(port)) {
        // The doctor reports a wait of 1 s or more.
        var metric =
            "sampo_client_delay_seconds\\{client=\"%s\",queue=\"response-memory\",user=\"\"} [1-9]"
                .formatted(client);
        await().untilAsserted(() -> assertThat(delays(http)).containsPattern(metric));
        assertThat(http.get("/dashboard/api/health").body()).containsPattern(finding);
      }
      assertThat(run("top"))
          .contains("DELAYED CLIENTS")
          .containsPattern(client + " .* memory for large responses");
      // On a busy machine the disk seems slow, and the doctor names only that cause of the delay.
      assertThat(run("doctor")).containsPattern(finding + "|\\(slow-disk\\)");
      var modest = KVGrpc.newBlockingStub(member.channel());
      assertThat(modest.range(list.setLimit(1).build()).getKvsCount()).isEqualTo(1);
    } finally {
      heavy.shutdownNow();
    }
    // Most lists have waited for a second, which is no work of the store.
    await().untilAsserted(() -> assertThat(queueSeconds()).isGreaterThan(30));
  }

  private static double queueSeconds() throws Exception {
    try (var http = new TestHttpClient(HostAndPort.fromString(member.endpoint()).getPort())) {
      var name = "sampo_request_stage_seconds_total{stage=\"queue\"} ";
      var line = http.get("/metrics").body().lines().filter(one -> one.startsWith(name)).findAny();
      return Double.parseDouble(line.orElseThrow().substring(name.length()));
    }
  }

  private static String delays(TestHttpClient http) throws Exception {
    var lines = http.get("/metrics").body().lines();
    return lines.filter(line -> line.startsWith("sampo_client_delay")).toList().toString();
  }

  private static int localPort(Channel channel) {
    var call = channel.newCall(KVGrpc.getRangeMethod(), CallOptions.DEFAULT);
    var request = RangeRequest.newBuilder().setKey(END).build();
    var _ = ClientCalls.blockingUnaryCall(call, request);
    return ((InetSocketAddress) call.getAttributes().get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR)).getPort();
  }

  private static String run(String command) throws Exception {
    var ran = RunInJvm.run(member.endpoint(), 0, List.of(command));
    return ran.out() + ran.err();
  }
}
