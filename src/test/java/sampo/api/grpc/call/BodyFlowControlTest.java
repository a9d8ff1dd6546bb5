package sampo.api.grpc.call;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import process.fixture.UnfinishedCall;
import sampo.api.grpc.ClientPort;
import sampo.etcd.etcdserverpb.KVGrpc;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.PutResponse;
import sampo.memory.ClientMemory;
import sampo.memory.MemoryBudget;
import sampo.memory.RequestMemory;

/// Large requests take memory only when there is some, and return it in every case.
final class BodyFlowControlTest {

  private static final int VALUE_BYTES = 400_000;

  private final MemoryBudget budget = new MemoryBudget(() -> 2L << 20);
  private final RequestMemory memory = new RequestMemory(budget, 100, Duration.ofSeconds(30));
  private final ClientPort port = new ClientPort(new ClientMemory(() -> 64 << 20, 0, memory));

  @AfterEach
  void close() {
    port.close();
  }

  private static PutRequest put(int i) {
    return PutRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8("k" + i))
        .setValue(ByteString.copyFrom(new byte[VALUE_BYTES]))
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
      call = channel.newCall(KVGrpc.getPutMethod(), options);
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

  /// Clients that only announce large requests hold no memory that others need.
  @Test
  @Tag("slow")
  void unfinishedRequestsEnd() {
    var all = IntStream.range(0, 20).mapToObj(_ -> unfinished(500_000, 1000)).toList();
    await().until(() -> memory.unfinished() == 20);
    assertThat(call(put(1)).join().isOk()).isTrue();
    for (var call : all) {
      var status = call.status();
      assertThat(status.getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
      assertThat(status.getDescription())
          .isEqualTo(
              "sampo: the request of 500000 bytes did not arrive in time, 499000 are missing");
    }
    awaitEmpty();
    assertThat(memory.unfinished()).isZero();
    all.forEach(UnfinishedCall::close);
  }

  @Test
  void tooManyUnfinishedRequestsAreRefused() {
    var all = IntStream.range(0, 100).mapToObj(_ -> unfinished(50_000, 10)).toList();
    await().until(() -> memory.unfinished() == 100);
    var status = call(put(1)).join();
    assertThat(status.getCode()).isEqualTo(Status.Code.UNKNOWN);
    assertThat(status.getDescription()).isEqualTo("etcdserver: too many requests");
    all.forEach(UnfinishedCall::close);
    await().until(() -> memory.unfinished() == 0);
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
