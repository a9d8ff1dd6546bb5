package sampo.api.grpc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.options.WatchOption;
import io.grpc.CallOptions;
import io.grpc.ClientStreamTracer;
import io.grpc.ConnectivityState;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import sampo.etcd.EtcdError;
import sampo.etcd.etcdserverpb.KVGrpc;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.fixture.ManualTime;
import sampo.net.WhenWithdrawn;
import sampo.raft.impairment.DivertedCalls;
import sampo.raft.impairment.Impairment;
import sampo.raft.impairment.Withdrawal;

/// Clients at the port of a member that is told to withdraw. The member works, so its revision
/// shows which writes it has served.
final class DiversionTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final ByteSequence KEY = ByteSequence.from("k", UTF_8);
  private static final PutRequest PUT =
      PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build();

  private final ClientPort withdrawn = new ClientPort();
  private final ManualTime time = withdrawn.member().time();

  @AfterEach
  void close() {
    withdrawn.close();
  }

  private void withdraw() {
    withdrawn.member().context().withdrawal().set(new Withdrawal.Impaired(Impairment.ISOLATED));
  }

  /// A client reconnects when it likes, and the member then delays that connection.
  private void awaitWhileTimePasses(Callable<Boolean> condition) {
    await()
        .until(
            () -> {
              time.advance(DivertedCalls.DELAY.dividedBy(5));
              return condition.call();
            });
  }

  private static long revision(ClientPort port) {
    return port.member().context().views().get().revision();
  }

  private static Client jetcd(ClientPort... ports) {
    var urls = List.of(ports).stream().map(port -> "http://127.0.0.1:" + port.port());
    return Client.builder().endpoints(urls.toArray(String[]::new)).build();
  }

  private KVGrpc.KVBlockingStub kv() {
    return KVGrpc.newBlockingStub(withdrawn.channel()).withDeadlineAfter(TIMEOUT);
  }

  @Test
  void aClientWithAnotherEndpointWritesThereWithoutAnError() throws Exception {
    try (var other = new ClientPort();
        var client = jetcd(withdrawn, other)) {
      while (revision(withdrawn) == 1 || revision(other) == 1) {
        client.getKVClient().put(KEY, KEY).get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      }
      long before = revision(withdrawn);
      withdraw();
      for (int put = 0; put < 10; put++) {
        client.getKVClient().put(KEY, KEY).get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      }
      assertThat(revision(withdrawn)).isEqualTo(before);

      withdrawn.member().context().withdrawal().set(new Withdrawal.Serving());
      awaitWhileTimePasses(
          () -> client.getKVClient().put(KEY, KEY).get() != null && revision(withdrawn) > before);
    }
  }

  /// A call whose deadline follows the member's clock, and which gRPC retries after the delay.
  private CallOptions retriedAfterTheDelay() {
    var clock =
        new Deadline.Ticker() {
          @Override
          public long nanoTime() {
            return time.nanoTime();
          }
        };
    var attempts =
        new ClientStreamTracer.Factory() {
          @Override
          public ClientStreamTracer newClientStreamTracer(
              ClientStreamTracer.StreamInfo attempt, Metadata headers) {
            if (attempt.isTransparentRetry()) {
              time.advance(DivertedCalls.DELAY);
            }
            return new ClientStreamTracer() {};
          }
        };
    // gRPC sends this timeout in milliseconds, and that of the retry in microseconds.
    return CallOptions.DEFAULT
        .withDeadline(Deadline.after(100, TimeUnit.SECONDS, clock))
        .withStreamTracerFactory(attempts);
  }

  @Test
  void aClientWithoutAnotherEndpointIsServed() {
    withdraw();
    var read = RangeRequest.newBuilder().setKey(PUT.getKey()).setSerializable(true).build();
    assertThat(kv().range(read).getCount()).isZero();
    long began = time.nanoTime();
    var _ =
        ClientCalls.blockingUnaryCall(
            withdrawn.channel(), KVGrpc.getPutMethod(), retriedAfterTheDelay(), PUT);
    assertThat(time.nanoTime()).as("the time of the retry").isGreaterThan(began);

    var withoutDeadline = KVGrpc.newBlockingStub(withdrawn.channel());
    assertThat(withoutDeadline.put(PUT).getHeader().getRevision()).isEqualTo(3);
  }

  @Test
  void aWatchEndsAndIsResumedAlsoWithoutAnotherEndpoint() {
    var revisions = new CopyOnWriteArrayList<Long>();
    var errors = new CopyOnWriteArrayList<Throwable>();
    var here = kv(WhenWithdrawn.SERVE);
    try (var client = jetcd(withdrawn);
        var _ =
            client
                .getWatchClient()
                .watch(
                    KEY,
                    WatchOption.builder().withRevision(1).build(),
                    response ->
                        response
                            .getEvents()
                            .forEach(event -> revisions.add(event.getKeyValue().getModRevision())),
                    errors::add)) {
      var _ = here.put(PUT);
      await().until(() -> revisions.contains(2L));
      withdraw();
      await().until(() -> !errors.isEmpty());
      var _ = here.put(PUT);
      awaitWhileTimePasses(() -> revisions.contains(3L));
    }
    assertThat(revisions).containsExactly(2L, 3L);
  }

  private KVGrpc.KVBlockingStub kv(WhenWithdrawn wish) {
    var headers = new Metadata();
    wish.addTo(headers);
    return KVGrpc.newBlockingStub(withdrawn.channel())
        .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  /// etcd's Go client, which names its version, compares the code and the whole text before it
  /// retries a write (`isSafeRetryMutableRPC`). GOAWAY makes it choose another member for that.
  @Test
  void theGoClientGetsTheErrorAfterWhichItRetriesAWrite() {
    withdraw();
    var headers = new Metadata();
    headers.put(Metadata.Key.of("client-api-version", Metadata.ASCII_STRING_MARSHALLER), "3.6");
    var go = kv().withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
    var status = Status.fromThrowable(Assertions.catchThrowable(() -> go.put(PUT)));
    assertThat(status.getCode()).isEqualTo(Status.Code.UNAVAILABLE);
    assertThat(status.getDescription()).isEqualTo("there is no connection available");
    assertThat(revision(withdrawn)).isOne();
    await("GOAWAY").until(() -> withdrawn.channel().getState(false) == ConnectivityState.IDLE);
  }

  @Test
  void aClientThatChoosesItsMembersIsToldToMoveOn() {
    withdraw();
    assertThat(
            Status.fromThrowable(Assertions.catchThrowable(() -> kv(WhenWithdrawn.REJECT).put(PUT)))
                .getDescription())
        .isEqualTo(EtcdError.NO_LEADER.text());
    assertThat(revision(withdrawn)).isOne();
    var health = HealthGrpc.newBlockingStub(withdrawn.channel());
    assertThat(health.check(HealthCheckRequest.getDefaultInstance()).getStatus())
        .isEqualTo(ServingStatus.NOT_SERVING);
  }

  @Test
  void onlyTheSameCallOnANewConnectionHasComeBack() {
    var clock = new AtomicLong(1);
    var calls = new DivertedCalls(clock::get);
    long delay = DivertedCalls.DELAY.toNanos();
    var call = new DivertedCalls.Call("host", 7, OptionalLong.of(10 * delay));
    calls.add(call);
    assertThat(calls.delayOf("host")).isEqualTo(delay);
    assertThat(calls.delayOf("other")).isZero();

    clock.addAndGet(delay);
    assertThat(calls.delayOf("host")).isZero();
    assertThat(calls.hasComeBack(call, 2)).isTrue();
    assertThat(calls.hasComeBack(call, 0)).as("on an older connection").isFalse();
    assertThat(
            List.of(
                new DivertedCalls.Call("host", 7, OptionalLong.of(11 * delay)),
                new DivertedCalls.Call("host", 7, OptionalLong.empty()),
                new DivertedCalls.Call("host", 8, call.deadline()),
                new DivertedCalls.Call("other", 7, call.deadline())))
        .noneMatch(other -> calls.hasComeBack(other, 2));
    calls.addAmbiguous(call);
    assertThat(calls.hasComeBack(call, 2)).isFalse();
  }
}
