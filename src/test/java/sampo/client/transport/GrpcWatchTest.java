package sampo.client.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import sampo.api.ask.AskProtocol;
import sampo.api.ask.WatchPoll;
import sampo.api.grpc.ClientPort;
import sampo.etcd.EtcdError;
import sampo.etcd.KeyRange;
import sampo.etcd.etcdserverpb.KVGrpc;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.ResponseHeader;
import sampo.etcd.etcdserverpb.WatchCreateRequest;
import sampo.etcd.etcdserverpb.WatchResponse;
import sampo.etcd.mvccpb.Event;
import sampo.etcd.mvccpb.KeyValue;
import sampo.util.time.Time;

/// Streams that behave as those of Sampo's members never do, but those of some versions of etcd, or
/// behind proxies and broken networks.
final class GrpcWatchTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  /// A member whose timers never end.
  private static final GrpcWatch.Member MEMBER =
      new GrpcWatch.Member() {
        @Override
        public Time.Timer after(Duration delay, Runnable step) {
          return () -> {};
        }

        @Override
        public CompletionStage<AskProtocol.Answer> status(Duration timeout) {
          return new CompletableFuture<>();
        }

        @Override
        public boolean hasExactProgress() {
          return true;
        }
      };

  private ClientCall.@Nullable Listener<WatchResponse> stream;

  /// A channel with one call.
  ///
  /// @param begun gets the listener of the call as soon as it begins
  private static Channel channel(Consumer<ClientCall.Listener<WatchResponse>> begun) {
    return new Channel() {
      @Override
      public String authority() {
        return "etcd";
      }

      @Override
      @SuppressWarnings("unchecked") // the only method is Watch
      public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
        return new ClientCall<>() {
          @Override
          public void start(Listener<R> listener, Metadata headers) {
            begun.accept((Listener<WatchResponse>) listener);
          }

          @Override
          public void request(int count) {}

          @Override
          public void cancel(@Nullable String why, @Nullable Throwable cause) {}

          @Override
          public void halfClose() {}

          @Override
          public void sendMessage(Q message) {}
        };
      }
    };
  }

  private static WatchPoll from(long revision) {
    var create = WatchCreateRequest.newBuilder().setStartRevision(revision).build();
    return new WatchPoll(create, 0, TIMEOUT, Integer.MAX_VALUE);
  }

  private static WatchResponse events(long... revisions) {
    var response =
        WatchResponse.newBuilder().setHeader(ResponseHeader.newBuilder().setRevision(100));
    LongStream.of(revisions)
        .mapToObj(revision -> KeyValue.newBuilder().setModRevision(revision))
        .forEach(pair -> response.addEvents(Event.newBuilder().setKv(pair)));
    return response.build();
  }

  private static LongStream revisions(CompletionStage<AskProtocol.Answer> answer) throws Exception {
    var done = (AskProtocol.Done) answer.toCompletableFuture().get(30, TimeUnit.SECONDS);
    return WatchResponse.parseFrom(done.response()).getEventsList().stream()
        .mapToLong(event -> event.getKv().getModRevision());
  }

  /// Otherwise the client waits for its timeout before it tries the next member.
  @Test
  void aStreamThatEndsAtOnceIsAnAnswer() {
    var noLeader = Status.UNAVAILABLE.withDescription(EtcdError.NO_LEADER.text());
    var channel = channel(listener -> listener.onClose(noLeader, new Metadata()));
    var watch = GrpcWatch.open(MEMBER, channel, new Metadata(), from(5));
    assertThat(watch.next(from(5), TIMEOUT))
        .isCompletedWithValue(new AskProtocol.Refused(EtcdError.NO_LEADER));
  }

  @Test
  void aStreamThatAProxyEndsIsNoAnswerOfTheMember() {
    var reset = Status.INTERNAL.withDescription("RST_STREAM closed stream");
    var channel = channel(listener -> listener.onClose(reset, new Metadata()));
    var watch = GrpcWatch.open(MEMBER, channel, new Metadata(), from(5));
    assertThat(watch.next(from(5), TIMEOUT)).isCompletedExceptionally();
  }

  @Test
  void aNewTokenReplacesOnlyAStreamWhoseWatcherIsNotCreated() {
    var channel = channel(listener -> stream = listener);
    var watch = GrpcWatch.open(MEMBER, channel, withToken("old"), from(5));
    assertThat(watch.serves(MEMBER, withToken("old"), from(5))).isTrue();
    assertThat(watch.serves(MEMBER, withToken("new"), from(5))).isFalse();
    Objects.requireNonNull(stream).onMessage(events().toBuilder().setCreated(true).build());
    assertThat(watch.serves(MEMBER, withToken("new"), from(5))).isTrue();
  }

  private static Metadata withToken(String token) {
    var headers = new Metadata();
    headers.put(GrpcMember.TOKEN, token);
    return headers;
  }

  /// etcd does it when its member takes a snapshot of the leader, in some versions up to 3.5.21.
  @Test
  void eventsThatComeAgainAreLeftOut() throws Exception {
    var channel = channel(listener -> stream = listener);
    var watch = GrpcWatch.open(MEMBER, channel, new Metadata(), from(5));
    var first = watch.next(from(5), TIMEOUT);
    var listener = Objects.requireNonNull(stream);
    listener.onMessage(events(3, 4));
    assertThat(first.toCompletableFuture()).isNotDone();
    listener.onMessage(events(4, 5, 5, 7));
    assertThat(revisions(first)).containsExactly(5L, 5L, 7L);
    var second = watch.next(from(8), TIMEOUT);
    listener.onMessage(events(5, 5, 7, 9));
    assertThat(revisions(second)).containsExactly(9L);
  }

  /// Otherwise gRPC would keep the memory of the events that nobody has read.
  @Test
  void aStreamWhoseConnectionHasBrokenEndsWithUnreadEvents() throws Exception {
    var port = new ClientPort();
    var ended = new CompletableFuture<Status>();
    var channel = NettyChannelBuilder.forAddress("127.0.0.1", port.port()).usePlaintext().build();
    try {
      var watch =
          GrpcWatch.open(
              MEMBER,
              ClientInterceptors.intercept(channel, noting(ended)),
              new Metadata(),
              from(2));
      put(port);
      assertThat(revisions(watch.next(from(2), TIMEOUT))).containsExactly(2L);
      put(port);
      Awaitility.await().until(() -> sentWatchResponses(port) == 3);
      port.close();
      assertThat(ended).isNotDone();
      watch.close();
      assertThat(ended).succeedsWithin(Duration.ofSeconds(30));
    } finally {
      channel.shutdownNow();
      port.close();
    }
  }

  private static void put(ClientPort port) {
    var put = PutRequest.newBuilder().setKey(KeyRange.ZERO_BYTE).build();
    var unused = KVGrpc.newBlockingStub(port.channel()).put(put);
  }

  private static long sentWatchResponses(ClientPort port) {
    return port.scrape()
        .lines()
        .filter(line -> line.startsWith("grpc_server_msg_sent_total") && line.contains("\"Watch\""))
        .mapToLong(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' '))))
        .sum();
  }

  private static ClientInterceptor noting(CompletableFuture<Status> end) {
    return new ClientInterceptor() {
      @Override
      public <Q, R> ClientCall<Q, R> interceptCall(
          MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
          @Override
          public void start(Listener<R> listener, Metadata headers) {
            super.start(
                new SimpleForwardingClientCallListener<>(listener) {
                  @Override
                  public void onClose(Status status, Metadata trailers) {
                    super.onClose(status, trailers);
                    end.complete(status);
                  }
                },
                headers);
          }
        };
      }
    };
  }
}
