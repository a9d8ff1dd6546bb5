package sampo.api.grpc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.options.WatchOption;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.stub.MetadataUtils;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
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

  @AfterEach
  void close() {
    withdrawn.close();
  }

  private void withdraw() {
    withdrawn.member().context().withdrawal().set(new Withdrawal.Impaired(Impairment.ISOLATED));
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
      await("its return")
          .until(
              () ->
                  client.getKVClient().put(KEY, KEY).get() != null && revision(withdrawn) > before);
    }
  }

  /// A retry that a starved machine delays counts as a new call, so the test may need several.
  @Test
  void aClientWithoutAnotherEndpointIsServed() {
    withdraw();
    var read = RangeRequest.newBuilder().setKey(PUT.getKey()).setSerializable(true).build();
    assertThat(kv().range(read).getCount()).isZero();
    await().ignoreExceptions().until(() -> kv().put(PUT).hasHeader());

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
      await().until(() -> revisions.contains(3L));
    }
    assertThat(revisions).containsExactly(2L, 3L);
  }

  private KVGrpc.KVBlockingStub kv(WhenWithdrawn wish) {
    var headers = new Metadata();
    wish.addTo(headers);
    return KVGrpc.newBlockingStub(withdrawn.channel())
        .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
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
