package sampo.api.grpc.call;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import process.fixture.UnfinishedCall;
import sampo.api.grpc.ClientPort;
import sampo.api.grpc.ClientStream;
import sampo.etcd.etcdserverpb.KVGrpc;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.PutResponse;
import sampo.etcd.etcdserverpb.WatchCreateRequest;
import sampo.etcd.etcdserverpb.WatchGrpc;
import sampo.etcd.etcdserverpb.WatchRequest;
import sampo.fairness.Flow;
import sampo.memory.ClientMemory;
import sampo.memory.MemoryBudget;
import sampo.memory.RequestMemory;

/// Large requests take memory only when there is some, and return it in every case.
final class BodyFlowControlTest {

  private static final int VALUE_BYTES = 400_000;
  private static final int FIRST_BYTES = 3_000_000;

  private final MemoryBudget budget = new MemoryBudget(() -> 2L << 20);
  private final RequestMemory memory =
      new RequestMemory(budget, FIRST_BYTES, Duration.ofSeconds(30));
  private final ClientPort port = new ClientPort(new ClientMemory(() -> 64 << 20, 0, memory));

  @AfterEach
  void close() {
    port.close();
  }

  private static PutRequest put(int i) {
    return put(i, VALUE_BYTES);
  }

  private static PutRequest put(int i, int bytes) {
    return PutRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8("k" + i))
        .setValue(ByteString.copyFrom(new byte[bytes]))
        .build();
  }

  private CompletableFuture<Status> call(PutRequest request) {
    return new Call(port.channel(), CallOptions.DEFAULT).send(request);
  }

  /// One call of Put, which can send less than it announces.
  private static final class Call extends ClientCall.Listener<PutResponse> {
    final CompletableFuture<Status> ended = new CompletableFuture<>();
    final ClientCall<PutRequest, PutResponse> call;

    Call(ManagedChannel channel, CallOptions options) {
      // A unary call would keep its request until it is ended.
      var put = KVGrpc.getPutMethod().toBuilder().setType(MethodType.CLIENT_STREAMING).build();
      call = channel.newCall(put, options);
      call.start(this, new Metadata());
      call.request(2);
    }

    CompletableFuture<Status> send(PutRequest request) {
      call.sendMessage(request);
      call.halfClose();
      return ended;
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      ended.complete(status);
    }
  }

  @Test
  void moreRequestsThanFitIntoMemoryAreServedOneAfterAnother() {
    var calls = IntStream.range(0, 60).mapToObj(i -> call(put(i))).toList();
    assertThat(calls).allSatisfy(call -> assertThat(call.get().isOk()).isTrue());
    assertThat(port.member().store().view().revision()).isEqualTo(61);
    awaitEmpty();
  }

  /// Their first bytes alone are four times the memory for them. They wait behind a claim, so that
  /// they are all in progress at once. The stream has used more than the narrow window before.
  @Test
  void aBurstStaysAtItsClientWhoseOtherCallsGoOn() {
    var watch = ClientStream.of(port.channel(), WatchGrpc.getWatchMethod());
    var create = WatchCreateRequest.newBuilder().setKey(ByteString.copyFrom(new byte[5000]));
    var request = WatchRequest.newBuilder().setCreateRequest(create).build();
    watch.send(request);
    assertThat(watch.next().getCreated()).isTrue();
    var all = budget.claim(budget.limit(), Flow.LOCAL, () -> {});
    var calls = IntStream.range(0, 200).mapToObj(i -> call(put(i, 70_000))).toList();
    await().until(() -> budget.waiting() == 200 || calls.stream().anyMatch(Future::isDone));
    assertThat(call(put(0, 100)).join().isOk()).isTrue();
    watch.send(request.toBuilder().setCreateRequest(create.setKey(put(0, 0).getKey())).build());
    assertThat(watch.next().getCreated()).isTrue();
    var medium = call(put(0, 5000));
    all.release();
    assertThat(calls).allSatisfy(call -> assertThat(call.get().isOk()).isTrue());
    assertThat(medium.join().isOk()).isTrue();
    awaitEmpty();
    assertThat(memory.firstBytes()).isZero();
  }

  /// Each request fits into one frame. They stay in progress because the client does not end them.
  @Test
  void aBurstOfSmallerRequestsStaysAtItsClientToo() {
    var all = budget.claim(budget.limit(), Flow.LOCAL, () -> {});
    var calls = new ArrayList<Call>();
    for (int i = 0; i < 300; i++) {
      calls.add(new Call(port.channel(), CallOptions.DEFAULT));
      calls.getLast().call.sendMessage(put(i, 10_000));
      // A round trip, so that few requests are on their way at a time.
      assertThat(i % 10 > 0 || call(put(0, 1)).join().isOk()).isTrue();
    }
    await().until(() -> budget.waiting() > 150);
    all.release();
    calls.forEach(call -> call.call.halfClose());
    assertThat(calls).allSatisfy(call -> assertThat(call.ended.get().isOk()).isTrue());
    awaitEmpty();
  }

  /// Only the memory that a connection holds makes it heavy.
  @Test
  void idleWatchesDoNotKeepTheirClientOutWhileMemoryIsTight() {
    for (int i = 0; i < 40; i++) {
      var watch = ClientStream.of(port.channel(), WatchGrpc.getWatchMethod());
      var create = WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8("idle"));
      watch.send(WatchRequest.newBuilder().setCreateRequest(create).build());
      assertThat(watch.next().getCreated()).isTrue();
    }
    var calls = port.member().context().memory().calls();
    calls.take(calls.limit() * 9 / 10);
    assertThat(call(put(0, 1)).join().isOk()).isTrue();
    var unsent = Stream.generate(() -> new Call(port.channel(), CallOptions.DEFAULT)).limit(200);
    var last = unsent.toList().getLast();
    assertThat(last.send(put(0, 1)).join().getDescription())
        .isEqualTo("etcdserver: too many requests");
  }

  private void awaitEmpty() {
    await().untilAsserted(() -> assertThat(budget.held() + budget.waiting()).isZero());
  }

  @Test
  void cancelledCallsAndLostConnectionsReturnTheirMemory() {
    for (int i = 0; i < 20; i++) {
      var other = NettyChannelBuilder.forAddress("127.0.0.1", port.port()).usePlaintext().build();
      var calls = new ArrayList<Call>();
      for (int j = 0; j < 10; j++) {
        var call = new Call(other, CallOptions.DEFAULT);
        call.call.sendMessage(put(j));
        calls.add(call);
      }
      if (i % 2 == 0) {
        await().until(() -> budget.held() > 0);
        calls.forEach(call -> call.call.cancel("enough", null));
      }
      other.shutdownNow();
    }
    awaitEmpty();
    assertThat(call(put(1)).join().isOk()).isTrue();
  }

  private UnfinishedCall unfinished(int announced, int sent) {
    return new UnfinishedCall(port.port(), "etcdserverpb.KV/Put", announced, sent);
  }

  /// Clients that only announce large requests hold no memory that others need. This test finds a
  /// port that never starts the timeout of their arrival.
  @Test
  void unfinishedRequestsEnd() {
    var all = IntStream.range(0, 20).mapToObj(_ -> unfinished(500_000, 1000)).toList();
    await().until(() -> memory.firstBytes() == 20 * 1000);
    assertThat(call(put(1)).join().isOk()).isTrue();
    port.member().time().advance(memory.timeout().plusSeconds(2));
    for (var call : all) {
      var status = call.status();
      assertThat(status.getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
      assertThat(status.getDescription())
          .isEqualTo(
              "sampo: the request of 500000 bytes did not arrive in time, 499000 are missing");
    }
    awaitEmpty();
    assertThat(memory.firstBytes()).isZero();
    all.forEach(UnfinishedCall::close);
  }

  @Test
  void tooManyUnfinishedRequestsAreRefused() {
    var all = IntStream.range(0, 200).mapToObj(_ -> unfinished(50_000, 15_000)).toList();
    await().until(() -> memory.firstBytes() == FIRST_BYTES);
    var status = call(put(1)).join();
    assertThat(status.getCode()).isEqualTo(Status.Code.UNKNOWN);
    assertThat(status.getDescription()).isEqualTo("etcdserver: too many requests");
    all.forEach(UnfinishedCall::close);
    await().until(() -> memory.firstBytes() == 0);
    assertThat(call(put(1)).join().isOk()).isTrue();
  }

  /// The member does not read a request that it will refuse.
  @Test
  void theFirstBytesOfARequestAboveTheLimitAreEnough() {
    int max = port.member().context().limits().maxMessageBytes();
    try (var call = unfinished(max + 1, 10)) {
      var status = call.status();
      assertThat(status.getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
      assertThat(status.getDescription())
          .isEqualTo("grpc: received message larger than max (%d vs. %d)".formatted(max + 1, max));
      assertThat(budget.held()).isZero();
    }
  }
}
