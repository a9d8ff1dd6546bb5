package sampo.tools.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import sampo.etcd.etcdserverpb.KVGrpc;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.PutResponse;
import sampo.etcd.etcdserverpb.WatchGrpc;
import sampo.etcd.etcdserverpb.WatchRequest;
import sampo.etcd.etcdserverpb.WatchResponse;
import sampo.etcd.mvccpb.Event;
import sampo.etcd.mvccpb.KeyValue;

/// Every watcher receives an event for every put, and each of these events is counted.
final class FanOutTest {

  private final EventServer eventServer = new EventServer();

  @RegisterExtension
  final LoopbackServer server = new LoopbackServer(eventServer, eventServer.puts);

  private Load load(int connections, int watchers, Duration warmup, long puts, long rate) {
    return new Load(
        List.of(server.endpoint()),
        LoopbackServer::dial,
        connections,
        watchers,
        1,
        warmup,
        puts,
        Duration.ofMinutes(1),
        rate);
  }

  private static Report run(Load load, int streams) throws InterruptedException {
    return run(load, streams, 1);
  }

  private static Report run(Load load, int streams, int puts) throws InterruptedException {
    return FanOut.run(load, streams, puts, 64, (_, _) -> {});
  }

  @Test
  void countsEveryEvent() throws InterruptedException {
    Report report = run(load(2, 25, Duration.ZERO, 10, 0), 4);
    assertThat(report.succeeded()).isEqualTo(250);
    assertThat(report.failed()).isZero();
    assertThat(eventServer.streams).hasSize(4);
    assertThat(eventServer.watchers).hasSize(25);
  }

  @Test
  void countsEveryEventOfSeveralPutsInFlight() throws InterruptedException {
    Report report = run(load(2, 25, Duration.ZERO, 40, 0), 4, 8);
    assertThat(report.succeeded()).isEqualTo(1000);
    assertThat(report.failed()).isZero();
  }

  @Test
  void rejectsZeroPutsInFlight() {
    assertThatThrownBy(() -> run(load(1, 1, Duration.ZERO, 1, 0), 1, 0))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("--puts");
  }

  @Test
  void doesNotCountTheWarmUp() throws InterruptedException {
    Report report = run(load(1, 5, Duration.ofMillis(50), 10, 0), 1);
    assertThat(report.succeeded()).isEqualTo(50);
  }

  @Test
  void keepsTheRate() throws InterruptedException {
    Report report = run(load(1, 5, Duration.ZERO, 20, 100), 5);
    assertThat(report.succeeded()).isEqualTo(100);
    assertThat(report.seconds()).isGreaterThanOrEqualTo(0.19);
  }

  /// The events of a watcher or a put that was refused will never come.
  @ParameterizedTest
  @EnumSource
  @Timeout(30)
  void endsAtOnceWithTheReasonOfARefusal(Refused refused) throws InterruptedException {
    eventServer.refused = refused;
    Report report = run(load(1, 5, Duration.ZERO, 20, 0), 1);
    assertThat(report.succeeded()).isZero();
    assertThat(report.failed()).isPositive();
    assertThat(report.text()).contains("permission denied");
  }

  /// The requests that the server refuses.
  private enum Refused {
    WATCHERS,
    PUTS
  }

  @Test
  void rejectsMoreStreamsThanWatchers() {
    assertThatThrownBy(() -> run(load(1, 2, Duration.ZERO, 1, 0), 3))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("--streams");
  }

  /// A server that sends the event of each put to all watchers, in separate responses.
  private static final class EventServer extends WatchGrpc.WatchImplBase {

    private record Watcher(StreamObserver<WatchResponse> stream, int id) {}

    private volatile Refused refused;
    private final List<StreamObserver<WatchResponse>> streams = new CopyOnWriteArrayList<>();
    private final List<Watcher> watchers = new CopyOnWriteArrayList<>();
    private final KVGrpc.KVImplBase puts =
        new KVGrpc.KVImplBase() {
          @Override
          public void put(PutRequest request, StreamObserver<PutResponse> client) {
            if (refused == Refused.PUTS) {
              client.onError(
                  Status.PERMISSION_DENIED
                      .withDescription("etcdserver: permission denied")
                      .asRuntimeException());
              return;
            }
            sendEvent(request);
            client.onNext(PutResponse.getDefaultInstance());
            client.onCompleted();
          }
        };

    private synchronized void sendEvent(PutRequest put) {
      KeyValue.Builder kv = KeyValue.newBuilder().setKey(put.getKey()).setValue(put.getValue());
      for (Watcher watcher : watchers) {
        watcher.stream.onNext(
            WatchResponse.newBuilder()
                .setWatchId(watcher.id)
                .addEvents(Event.newBuilder().setKv(kv))
                .build());
      }
    }

    @Override
    public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> stream) {
      streams.add(stream);
      return new StreamObserver<>() {
        @Override
        public void onNext(WatchRequest request) {
          create(stream);
        }

        @Override
        public void onError(Throwable gone) {}

        @Override
        public void onCompleted() {}
      };
    }

    private synchronized void create(StreamObserver<WatchResponse> stream) {
      if (refused == Refused.WATCHERS) {
        stream.onNext(
            WatchResponse.newBuilder()
                .setCreated(true)
                .setCanceled(true)
                .setCancelReason("etcdserver: permission denied")
                .build());
        return;
      }
      Watcher watcher = new Watcher(stream, watchers.size());
      stream.onNext(WatchResponse.newBuilder().setWatchId(watcher.id).setCreated(true).build());
      watchers.add(watcher);
    }
  }
}
