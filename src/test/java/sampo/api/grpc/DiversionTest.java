package sampo.api.grpc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.ClientBuilder;
import io.etcd.jetcd.options.WatchOption;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptors;
import io.grpc.ConnectivityState;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.Assertions;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import sampo.etcd.EtcdError;
import sampo.etcd.etcdserverpb.CompactionRequest;
import sampo.etcd.etcdserverpb.KVGrpc;
import sampo.etcd.etcdserverpb.LeaseGrantRequest;
import sampo.etcd.etcdserverpb.LeaseGrpc;
import sampo.etcd.etcdserverpb.LeaseKeepAliveRequest;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.WatchCreateRequest;
import sampo.etcd.etcdserverpb.WatchGrpc;
import sampo.etcd.etcdserverpb.WatchRequest;
import sampo.etcd.v3electionpb.CampaignRequest;
import sampo.etcd.v3electionpb.ElectionGrpc;
import sampo.etcd.v3lockpb.LockGrpc;
import sampo.etcd.v3lockpb.LockRequest;
import sampo.fixture.ManualTime;
import sampo.raft.impairment.Impairment;

/// Clients at the port of a member that is told to withdraw. The member works, so its revision
/// shows which writes it has served. `TestSmoke` runs etcd's real Go client.
final class DiversionTest {

  private static final String GO = "grpc-go/1.83.2";

  /// The length, type and flags of that frame.
  private static final String RST_STREAM = "0000040300";

  private static final ByteSequence KEY = ByteSequence.from("k", UTF_8);
  private static final PutRequest PUT =
      PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build();
  private static final WatchRequest WATCH =
      WatchRequest.newBuilder()
          .setCreateRequest(WatchCreateRequest.newBuilder().setKey(PUT.getKey()))
          .build();

  private final ClientPort withdrawn = new ClientPort();
  private final ManualTime time = withdrawn.member().time();
  private final Channel here = with(withdrawn.channel(), "sampo-when-withdrawn", "SERVE");
  private int writes;

  @AfterEach
  void close() {
    withdrawn.close();
  }

  private void withdraw(@Nullable Impairment cause) {
    withdrawn.member().context().withdrawal().set(cause);
  }

  private static long revision(ClientPort port) {
    return port.member().context().views().get().revision();
  }

  private static ClientBuilder jetcd(ClientPort... ports) {
    var urls = List.of(ports).stream().map(port -> "http://127.0.0.1:" + port.port());
    return Client.builder().endpoints(urls.toArray(String[]::new));
  }

  private static Channel with(Channel channel, String header, String value) {
    var headers = new Metadata();
    headers.put(Metadata.Key.of(header, Metadata.ASCII_STRING_MARSHALLER), value);
    return ClientInterceptors.intercept(
        channel, MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  /// Runs a test with a channel that names another library, and that shows each rejection.
  private void as(String library, Consumer<Channel> test) {
    var channel =
        NettyChannelBuilder.forAddress("127.0.0.1", withdrawn.port())
            .usePlaintext()
            .disableRetry()
            .userAgent(library)
            .build();
    try {
      test.accept(library.equals(GO) ? with(channel, "client-api-version", "3.7") : channel);
    } finally {
      channel.shutdownNow();
    }
  }

  private static Status put(Channel channel) {
    var failure = Assertions.catchThrowable(() -> KVGrpc.newBlockingStub(channel).put(PUT));
    return failure == null ? Status.OK : Status.fromThrowable(failure);
  }

  private void putNewValue(Client client) {
    client.getKVClient().put(KEY, ByteSequence.from("v" + writes++, UTF_8)).join();
  }

  private static void putEqualValuesAtOnce(Client client) {
    Stream.generate(() -> client.getKVClient().put(KEY, KEY))
        .limit(50)
        .toList()
        .forEach(CompletableFuture::join);
  }

  private void useBoth(Client client, ClientPort other) {
    long before = revision(withdrawn);
    await()
        .until(() -> {
          time.advance(Duration.ofMillis(10));
          putNewValue(client);
          return revision(withdrawn) > before && revision(other) > 1;
        });
  }

  @Test
  void jetcdWithAnotherEndpointLeavesAndReturnsAtEachWithdrawal() {
    try (var other = new ClientPort();
        var client = jetcd(withdrawn, other).build()) {
      for (int fault = 0; fault < 3; fault++) {
        useBoth(client, other);
        long before = revision(withdrawn);
        withdraw(Impairment.ISOLATED);
        IntStream.range(0, 10).forEach(_ -> putNewValue(client));
        assertThat(revision(withdrawn)).isEqualTo(before);

        await("GOAWAY")
            .until(() -> {
              time.advance(Duration.ofMillis(200));
              long served = revision(withdrawn);
              IntStream.range(0, 5).forEach(_ -> putEqualValuesAtOnce(client));
              return revision(withdrawn) == served;
            });
        withdraw(null);
      }
      useBoth(client, other);
    }
  }

  @Test
  void jetcdWithOneEndpointNoticesNothing() {
    var errors = new CopyOnWriteArrayList<Throwable>();
    var events = new AtomicLong();
    var all = WatchOption.builder().withRevision(1).build();
    try (var client = jetcd(withdrawn).build();
        var _ =
            client
                .getWatchClient()
                .watch(KEY, all, news -> events.addAndGet(news.getEvents().size()), errors::add)) {
      putNewValue(client);
      await().until(() -> events.get() == 1);
      withdraw(Impairment.STALLED_DISK);
      for (int round = 0; round < 3; round++) {
        putNewValue(client);
        putEqualValuesAtOnce(client);
        time.advance(Duration.ofSeconds(4));
      }
      client.getKVClient().put(KEY, ByteSequence.from(new byte[1_200_000])).join();
      await().until(() -> events.get() == 1 + 3 * 51 + 1);
      assertThat(errors).isEmpty();
    }
  }

  /// The client gets the refusal only after 3 s, as on a slow link or in a long collection.
  @Test
  void aLateRetryIsNoEvidenceOfOtherEndpoints() throws Exception {
    var isSlow = new AtomicBoolean();
    var isRefused = new CompletableFuture<Boolean>();
    var arrives = new CompletableFuture<Boolean>();
    var delay =
        new ChannelInboundHandlerAdapter() {
          @Override
          public void channelRead(ChannelHandlerContext context, Object bytes) {
            if (isSlow.get() && ByteBufUtil.hexDump((ByteBuf) bytes).contains(RST_STREAM)) {
              isRefused.complete(true);
              arrives.join();
            }
            context.fireChannelRead(bytes);
          }
        };
    var loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    var slow =
        NettyChannelBuilder.forAddress("127.0.0.1", withdrawn.port())
            .usePlaintext()
            .eventLoopGroup(loop)
            .channelFactory(() -> new NioSocketChannel().pipeline().addFirst(delay).channel())
            .build();
    try {
      var watch = new Open<>(slow, WatchGrpc.getWatchMethod(), WATCH);
      withdraw(Impairment.STALLED_DISK);
      isSlow.set(true);
      var retried = KVGrpc.newFutureStub(slow).put(PUT);
      isRefused.join();
      time.advance(Duration.ofSeconds(3));
      arrives.complete(true);
      assertThat(retried.get()).isNotNull();
      time.advance(Duration.ofSeconds(3));
      assertThat(put(slow).isOk()).isTrue();
      watch.awaitResponses(3);
    } finally {
      arrives.complete(true);
      slow.shutdownNow();
      var _ = loop.shutdownGracefully();
    }
  }

  @Test
  void aCallInFlightOutlastsGoaway() {
    withdrawn.member().fallSilent();
    var inFlight = KVGrpc.newFutureStub(withdrawn.channel()).put(PUT);
    await().until(() -> withdrawn.member().heldProposals() > 0);
    withdraw(Impairment.STALLED_DISK);
    var leaving =
        KVGrpc.newFutureStub(with(withdrawn.channel(), "sampo-when-withdrawn", "LEAVE")).put(PUT);
    await("GOAWAY")
        .until(() -> withdrawn.channel().getState(false) == ConnectivityState.CONNECTING);
    withdraw(null);
    withdrawn.member().goOn();
    await()
        .until(() -> {
          time.advance(Duration.ofMillis(100));
          return leaving.isDone();
        });
    assertThat(List.of(inFlight, leaving)).allSatisfy(put -> assertThat(put.get()).isNotNull());
  }

  /// etcd's Go client compares the code and the whole text (`isSafeRetryMutableRPC`).
  @Test
  void theGoClientGetsTheErrorAfterWhichItRetriesAWriteUntilItIsServed() {
    withdraw(Impairment.ISOLATED);
    as(
        GO,
        go -> {
          for (int attempt = 0; attempt < 10; attempt++) {
            var status = put(go);
            assertThat(status.getCode()).isEqualTo(Status.Code.UNAVAILABLE);
            assertThat(status.getDescription()).isEqualTo("there is no connection available");
          }
          assertThat(revision(withdrawn)).isOne();
          assertThat(put(go).isOk()).isTrue();
        });
  }

  @Test
  void aProgramWithPlainGrpcForGoGetsTheBehaviorOfEtcd() {
    as(
        "grpc-go/1.60.0",
        other -> {
          var watch = new Open<>(other, WatchGrpc.getWatchMethod(), WATCH);
          withdraw(Impairment.ISOLATED);
          assertThat(put(other).isOk()).isTrue();
          watch.awaitResponses(2);
        });
  }

  @Test
  void aWatchEndsOnlyIfItsClientCanResumeIt() {
    as(
        GO,
        go -> {
          var quiet = new Open<>(go, WatchGrpc.getWatchMethod(), WATCH);
          var kv = KVGrpc.newBlockingStub(here);
          var elsewhere = PUT.toBuilder().setKey(ByteString.copyFromUtf8("other")).build();
          IntStream.range(0, 3).forEach(_ -> kv.put(elsewhere));
          var _ = kv.compact(CompactionRequest.newBuilder().setRevision(4).build());
          var recent = new Open<>(go, WatchGrpc.getWatchMethod(), WATCH);
          withdraw(Impairment.STALLED_DISK);
          assertThat(recent.end.join().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
          assertThat(put(here).isOk()).isTrue();
          quiet.awaitResponses(2);
        });
  }

  @Test
  void aWatchThatRequiresALeaderEndsIfOnlyHeartbeatsArrive() {
    var watch = new Open<>(with(here, "hasleader", "true"), WatchGrpc.getWatchMethod(), WATCH);
    withdraw(Impairment.NO_READ_INDEX);
    assertThat(awaitEnd(watch).getDescription()).isEqualTo(EtcdError.NO_LEADER.text());
  }

  @Test
  void aWatchStaysForAsLongAsEntriesArrive() {
    as(
        GO,
        go -> {
          var watch = new Open<>(with(go, "hasleader", "true"), WatchGrpc.getWatchMethod(), WATCH);
          withdrawn.member().context().withdrawal().setAppliesEntries(true);
          withdraw(Impairment.NO_READ_INDEX);
          time.advance(Duration.ofSeconds(10));
          assertThat(put(here).isOk()).isTrue();
          watch.awaitResponses(2);
          withdrawn.member().context().withdrawal().setAppliesEntries(false);
          assertThat(awaitEnd(watch).getCode()).isEqualTo(Status.Code.UNAVAILABLE);
        });
  }

  @Test
  void aWatchOfTheGoClientWithAPasswordEndsOnlyOnceItsCallsStayAway() {
    as(
        GO,
        go -> {
          var watch = new Open<>(with(go, "token", "any.1"), WatchGrpc.getWatchMethod(), WATCH);
          withdraw(Impairment.STALLED_DISK);
          while (!put(go).isOk()) {}
          time.advance(Duration.ofSeconds(10));
          assertThat(put(here).isOk()).isTrue();
          watch.awaitResponses(3);
          withdraw(null);
          withdraw(Impairment.STALLED_DISK);
          assertThat(put(go).isOk()).isFalse();
          assertThat(awaitEnd(watch).getCode()).isEqualTo(Status.Code.UNAVAILABLE);
        });
  }

  private Status awaitEnd(Open<?, ?> stream) {
    await()
        .until(() -> {
          time.advance(withdrawn.member().context().limits().electionTimeout());
          return stream.end.isDone();
        });
    return stream.end.join();
  }

  private long grant() {
    return LeaseGrpc.newBlockingStub(here)
        .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(86_400).build())
        .getID();
  }

  @ParameterizedTest
  @EnumSource(names = {"STALLED_DISK", "NO_ENTRIES"})
  void renewalsEndOnlyWhenTheyFail(Impairment cause) {
    var renewal = LeaseKeepAliveRequest.newBuilder().setID(grant()).build();
    as(
        GO,
        go -> {
          var older =
              new Open<>(
                  with(go, "hasleader", "true"), LeaseGrpc.getLeaseKeepAliveMethod(), renewal);
          withdraw(cause);
          var younger = new Open<>(go, LeaseGrpc.getLeaseKeepAliveMethod(), renewal);
          time.advance(Duration.ofSeconds(5));
          older.call.sendMessage(renewal);
          older.awaitResponses(2);
          withdrawn.member().loseLeader();
          younger.call.sendMessage(renewal);
          assertThat(awaitEnd(younger).getDescription())
              .isEqualTo("there is no connection available");
        });
  }

  @Test
  void aWaitingLockOrCampaignOfAnyClientLeavesTheQueue() {
    var lock = LockRequest.newBuilder().setName(PUT.getKey());
    var _ = LockGrpc.newBlockingStub(here).lock(lock.setLease(grant()).build());
    var campaign = CampaignRequest.newBuilder().setName(PUT.getKey()).setLease(grant()).build();
    as(
        GO,
        go -> {
          var ofGo = LockGrpc.newFutureStub(go).lock(lock.setLease(grant()).build());
          var ofOther = ElectionGrpc.newFutureStub(here).campaign(campaign);
          await().until(() -> revision(withdrawn) == 4);
          withdraw(Impairment.STALLED_DISK);
          assertThat(Assertions.catchThrowable(ofGo::get))
              .hasMessageContaining("no connection available");
          await("the deletion of its key").until(() -> revision(withdrawn) == 5);
          assertThat(ofOther).isNotDone();
          time.advance(withdrawn.member().context().limits().requestTimeout());
          assertThat(Assertions.catchThrowable(ofOther::get))
              .hasMessageContaining(EtcdError.TIMEOUT.text());
          await("the deletion of its key").until(() -> revision(withdrawn) == 6);
        });
  }

  @Test
  void aClientThatChoosesItsMembersIsToldToMoveOn() {
    withdraw(Impairment.ISOLATED);
    var status = put(with(withdrawn.channel(), "sampo-when-withdrawn", "REJECT"));
    assertThat(status.getDescription()).isEqualTo(EtcdError.NO_LEADER.text());
    assertThat(revision(withdrawn)).isOne();
  }

  @Test
  void healthFailsOnlyIfOthersAreKnownToServe() {
    var health = HealthGrpc.newBlockingStub(withdrawn.channel());
    var all = HealthCheckRequest.getDefaultInstance();
    withdraw(Impairment.ISOLATED);
    assertThat(health.check(all).getStatus()).isEqualTo(ServingStatus.SERVING);
    withdraw(Impairment.NO_LEADER);
    assertThat(health.check(all).getStatus()).isEqualTo(ServingStatus.NOT_SERVING);
  }

  /// A stream that has the response to its first request.
  private static final class Open<Q, R> extends ClientCall.Listener<R> {
    final ClientCall<Q, R> call;
    final AtomicLong responses = new AtomicLong();
    final CompletableFuture<Status> end = new CompletableFuture<>();

    Open(Channel channel, MethodDescriptor<Q, R> method, Q first) {
      call = channel.newCall(method, CallOptions.DEFAULT);
      call.start(this, new Metadata());
      call.request(Integer.MAX_VALUE);
      call.sendMessage(first);
      awaitResponses(1);
    }

    void awaitResponses(int count) {
      await().until(() -> responses.get() >= count || end.isDone());
      assertThat(end).isNotDone();
    }

    @Override
    public void onMessage(R response) {
      responses.incrementAndGet();
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      end.complete(status);
    }
  }
}
