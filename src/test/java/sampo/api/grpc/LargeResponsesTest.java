package sampo.api.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.Streams;
import com.google.common.util.concurrent.Futures;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import sampo.api.http.TestHttpClient;
import sampo.etcd.Etcd37;
import sampo.etcd.etcdserverpb.CompactionRequest;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.KVGrpc;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RangeRequest.SortOrder;
import sampo.etcd.etcdserverpb.RangeRequest.SortTarget;
import sampo.etcd.etcdserverpb.RangeResponse;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.etcd.etcdserverpb.WatchCreateRequest;
import sampo.etcd.etcdserverpb.WatchGrpc;
import sampo.etcd.etcdserverpb.WatchRequest;
import sampo.fixture.JvmMember;
import sampo.memory.ClientMemory;
import sampo.memory.MemoryBudget;
import sampo.memory.RequestMemory;

/// A member with 12 MiB for its clients serves responses of any size, to any number of them.
final class LargeResponsesTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final RangeRequest ALL =
      RangeRequest.newBuilder().setKey(utf8("k")).setRangeEnd(utf8("l")).build();
  private static final String ALL_AS_JSON = "{\"key\":\"aw==\",\"range_end\":\"bA==\"}";

  private final ClientMemory memory =
      new ClientMemory(() -> 12 << 20, Long.MAX_VALUE, RequestMemory.defaults());
  private final MemoryBudget calls = memory.calls();
  private final ClientPort port = new ClientPort(memory);
  private final JvmMember member = port.member();
  private final KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(port.channel());

  @AfterEach
  void allMemoryIsReturned() {
    try (port) {
      await().until(() -> calls.held() == 0 && calls.waiting() == 0);
    }
  }

  private static ByteString utf8(String text) {
    return ByteString.copyFromUtf8(text);
  }

  private void fill(int keys, int valueBytes) {
    var random = new Random(1);
    for (int i = 0; i < keys; i++) {
      var value = new byte[valueBytes];
      random.nextBytes(value);
      var put = PutRequest.newBuilder().setKey(utf8("k" + i)).setValue(ByteString.copyFrom(value));
      member.kv().put(put.build()).join();
    }
  }

  /// Compares without printing megabytes.
  private void assertIsStored(RangeResponse response, RangeRequest request) {
    var stored = member.store().view().range(request);
    assertThat(response.getCount()).isEqualTo(stored.getCount());
    assertThat(response.getKvsList().equals(stored.getKvsList())).isTrue();
  }

  /// The default window grows to 8 MiB on a fast machine, and takes responses that nobody reads.
  private ManagedChannel withSmallWindow() {
    return NettyChannelBuilder.forAddress("127.0.0.1", port.port())
        .usePlaintext()
        .flowControlWindow(65_535)
        .maxInboundMessageSize(Integer.MAX_VALUE)
        .build();
  }

  private static RequestOp op(RangeRequest.Builder range) {
    return RequestOp.newBuilder().setRequestRange(range).build();
  }

  @Test
  void eightListsOfTenMegabytesAtOnceAreServedAndTheWatchOfTheirConnectionGoesOn() {
    fill(500, 20_000);
    var watch = ClientStream.of(port.channel(), WatchGrpc.getWatchMethod());
    var create = WatchCreateRequest.newBuilder().setKey(utf8("w"));
    watch.send(WatchRequest.newBuilder().setCreateRequest(create).build());
    assertThat(watch.next().getCreated()).isTrue();
    var stub = KVGrpc.newFutureStub(port.channel());
    for (var list : Stream.generate(() -> stub.range(ALL)).limit(8).toList()) {
      assertIsStored(Futures.getUnchecked(list), ALL);
    }
    var _ = kv.put(PutRequest.newBuilder().setKey(utf8("w")).build());
    assertThat(watch.next().getEventsCount()).isEqualTo(1);
  }

  /// The client begins all streams, and reads the last one first. With messages of the usual size,
  /// the others would hold all memory.
  @Test
  void streamedListsThatTogetherExceedTheMemoryCanBeReadInAnyOrder() {
    fill(200, 10_000);
    var channel = withSmallWindow();
    var stub = KVGrpc.newBlockingStub(channel).withDeadlineAfter(TIMEOUT);
    var lists = Stream.generate(() -> stub.rangeStream(ALL)).limit(20).toList();
    await().until(() -> calls.held() > 2_000_000);
    for (var list : lists.reversed()) {
      var sizes = Streams.stream(list).mapToInt(chunk -> chunk.getRangeResponse().getKvsCount());
      assertThat(sizes.sum()).isEqualTo(200);
    }
    channel.shutdownNow();
  }

  /// Each call begins when the one before it has its response or waits for memory, and the client
  /// reads only at the end. So the last calls arrive while the others hold all that they can.
  @Test
  void smallResponsesThatTogetherExceedTheMemoryWaitForIt() {
    fill(1, 200_000);
    var channel = withSmallWindow();
    var gets = new ArrayList<SlowList>();
    for (int i = 0; i < 150; i++) {
      gets.add(new SlowList(channel));
      await()
          .pollInterval(Duration.ofMillis(1))
          .until(() -> calls.waiting() == gets.stream().filter(get -> !get.begun.isDone()).count());
    }
    assertThat(calls.waiting()).isPositive();
    gets.forEach(get -> get.call.request(1));
    assertThat(gets).allMatch(get -> get.response.join().getKvsCount() == 1);
    channel.shutdownNow();
  }

  @Test
  void aSortByValueNeedsMemoryOnlyForItsResult() {
    fill(100, 100_000);
    var sorted = ALL.toBuilder().setSortTarget(SortTarget.VALUE).setSortOrder(SortOrder.DESCEND);
    assertThatThrownBy(() -> kv.range(sorted.build()))
        .hasMessageStartingWith("RESOURCE_EXHAUSTED: sampo: an answer of 11 MiB is more than")
        .hasMessageEndingWith("ask for pages (limit) or use RangeStream");
    for (int limit : new int[] {1, 10}) {
      var request = sorted.setLimit(limit).build();
      assertIsStored(kv.range(request), request);
    }
  }

  /// A transaction with large, small and empty ranges.
  private static TxnRequest ranges() {
    return TxnRequest.newBuilder()
        .addSuccess(op(ALL.toBuilder().setLimit(7)))
        .addSuccess(op(ALL.toBuilder().setCountOnly(true)))
        .addSuccess(op(RangeRequest.newBuilder().setKey(utf8("none"))))
        .addSuccess(op(ALL.toBuilder().setKeysOnly(true)))
        .addSuccess(op(ALL.toBuilder().setSortTarget(SortTarget.MOD).setSortOrderValue(2)))
        .build();
  }

  @Test
  void aTransactionInChunksIsTheSameAsAWholeOne() {
    fill(30, 50_000);
    assertThat(kv.txn(ranges()).equals(member.kv().txn(ranges()).join())).isTrue();
  }

  @Test
  void theResponseToAWriteIsSentInChunksToo() {
    fill(30, 50_000);
    var stored = member.store().view().range(ALL).getKvsList();
    var delete = DeleteRangeRequest.newBuilder().setKey(utf8("k")).setRangeEnd(utf8("l"));
    var response =
        kv.txn(
            TxnRequest.newBuilder()
                .addSuccess(RequestOp.newBuilder().setRequestTxn(ranges()))
                .addSuccess(RequestOp.newBuilder().setRequestDeleteRange(delete.setPrevKv(true)))
                .build());
    var nested = response.getResponses(0).getResponseTxn();
    assertThat(nested.getResponses(4).getResponseRange().getKvsCount()).isEqualTo(30);
    assertThat(nested.getResponses(0).getResponseRange().getKvsList().equals(stored.subList(0, 7)))
        .isTrue();
    assertThat(response.getResponses(1).getResponseDeleteRange().getPrevKvsList().equals(stored))
        .isTrue();
  }

  /// A list whose client reads no more than its window until it requests the message.
  private final class SlowList extends ClientCall.Listener<RangeResponse> {
    final ClientCall<RangeRequest, RangeResponse> call;
    final CompletableFuture<Metadata> begun = new CompletableFuture<>();
    final CompletableFuture<RangeResponse> response = new CompletableFuture<>();

    SlowList(Channel channel) {
      call = channel.newCall(KVGrpc.getRangeMethod(), CallOptions.DEFAULT);
      call.start(this, new Metadata());
      call.sendMessage(ALL);
      call.halfClose();
    }

    @Override
    public void onHeaders(Metadata headers) {
      begun.complete(headers);
    }

    @Override
    public void onMessage(RangeResponse message) {
      response.complete(message);
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      begun.completeExceptionally(status.asException());
      response.completeExceptionally(status.asException());
    }
  }

  /// The range is too large for the cache, so its rows come from the backend.
  @Test
  void aSlowListIsNotAffectedByACompactionAndHoldsUpNoOtherRequest() {
    fill(200, 100_000);
    var channel = withSmallWindow();
    var slow = new SlowList(channel);
    slow.begun.join();
    var delete = DeleteRangeRequest.newBuilder().setKey(utf8("k")).setRangeEnd(utf8("l"));
    assertThat(kv.range(ALL.toBuilder().setLimit(5).build()).getKvsCount()).isEqualTo(5);
    long revision = kv.deleteRange(delete.build()).getHeader().getRevision();
    var _ = kv.compact(CompactionRequest.newBuilder().setRevision(revision).build());
    member.swept().join();
    await().until(() -> member.store().removedRevisions() >= 200);
    assertThat(calls.held()).isLessThan(1 << 20);
    slow.call.request(1);
    assertThat(slow.response.join().getKvsList())
        .hasSize(200)
        .allMatch(one -> one.getValue().size() == 100_000);
    channel.shutdownNow();
  }

  @Test
  void cancelledListsReturnTheirMemoryWhetherTheyWaitOrAreSent() {
    fill(60, 50_000);
    var channel = withSmallWindow();
    var lists = Stream.generate(() -> new SlowList(channel)).limit(10).toList();
    await().until(() -> lists.stream().anyMatch(list -> list.begun.isDone()));
    await().until(() -> calls.waiting() > 0);
    assertThat(calls.backlog().delays()).hasSize(1);
    lists.forEach(list -> list.call.cancel("enough", null));
    await().until(() -> calls.held() == 0 && calls.waiting() == 0);
    channel.shutdownNow();
  }

  @Test
  void aSmallReadNeedsNoThreadForBulkReads() {
    fill(20, 100);
    var free = new CompletableFuture<Void>();
    member.occupyBulkReads(free);
    assertThat(kv.range(ALL).getKvsCount()).isEqualTo(20);
    free.complete(null);
  }

  private static void assertIsJsonOf(String json, Message message) throws Exception {
    var expected = JsonFormat.printer().preservingProtoFieldNames().print(Etcd37.of(message));
    assertThat(JsonParser.parseString(json).equals(JsonParser.parseString(expected))).isTrue();
  }

  @Test
  void theGatewaySendsChunksToo() throws Exception {
    fill(30, 50_000);
    try (var http = new TestHttpClient(port.port())) {
      var lists =
          Stream.generate(() -> http.postAsync("/v3/kv/range", ALL_AS_JSON)).limit(8).toList();
      for (var list : lists) {
        assertIsJsonOf(list.join().body(), kv.range(ALL));
      }
      var txn = http.post("/v3/kv/txn", JsonFormat.printer().print(ranges()));
      assertThat(txn.headers().firstValue("transfer-encoding")).contains("chunked");
      assertIsJsonOf(txn.body(), kv.txn(ranges()));
    }
  }

  private Socket listOverHttp10() throws Exception {
    var socket = new Socket(InetAddress.getLoopbackAddress(), port.port());
    var request =
        "POST /v3/kv/range HTTP/1.0\r\nContent-Length: %d\r\n\r\n%s"
            .formatted(ALL_AS_JSON.length(), ALL_AS_JSON);
    socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
    return socket;
  }

  @Test
  void aClientOfHttp10ReadsToTheEndOfItsConnectionOrLeavesEarly() throws Exception {
    fill(100, 50_000);
    try (var socket = listOverHttp10()) {
      var text = new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
      assertIsJsonOf(text.substring(text.indexOf("\r\n\r\n")), kv.range(ALL));
    }
    try (var socket = listOverHttp10()) {
      assertThat(socket.getInputStream().readNBytes(1000)).hasSize(1000);
    }
  }
}
