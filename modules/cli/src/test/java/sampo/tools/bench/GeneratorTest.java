package sampo.tools.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import sampo.etcd.etcdserverpb.KVGrpc;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.PutResponse;

/// The report counts exactly the requests that arrived at the server.
final class GeneratorTest {

  private static final Duration NO_TIME = Duration.ZERO;
  private static final Duration LONG = Duration.ofMinutes(1);

  private final Store store = new Store();
  @RegisterExtension final LoopbackServer server = new LoopbackServer(store);

  @Test
  void everyRequestIsSentOnceAndCounted() throws InterruptedException {
    Report report = run(load(4, 20, NO_TIME, 500), Workload.put(KeySpace.of(500, 8, true), 16));
    assertThat(report.succeeded()).isEqualTo(500);
    assertThat(report.failed()).isZero();
    assertThat(store.keys).hasSize(500);
    assertThat(store.puts).hasValue(500);
  }

  @Test
  void everyClientHasOneRequestInFlight() throws InterruptedException {
    store.firstBatch = 5;
    run(load(2, 5, NO_TIME, 300), Workload.put(KeySpace.of(500, 8, true), 16));
    assertThat(store.mostInFlight).hasValue(5);
  }

  @Test
  void theWarmUpDoesNotCount() throws InterruptedException {
    Report report =
        run(load(1, 2, Duration.ofMillis(200), 100), Workload.put(KeySpace.of(500, 8, false), 16));
    assertThat(report.succeeded()).isEqualTo(100);
    assertThat(store.puts.get()).isGreaterThan(100);
  }

  @Test
  void failuresAreCountedByDescription() throws InterruptedException {
    store.error = Status.INVALID_ARGUMENT.withDescription("etcdserver: no");
    Report report = run(load(1, 4, NO_TIME, 20), Workload.put(KeySpace.of(500, 8, false), 16));
    assertThat(report.succeeded()).isZero();
    assertThat(report.failures()).containsExactly(entry("INVALID_ARGUMENT: etcdserver: no", 20L));
  }

  @Test
  void everyRequestToAStoppedMemberFails() throws InterruptedException {
    Load load = load(1, 2, NO_TIME, 6);
    server.stop();
    Report report = run(load, Workload.put(KeySpace.of(500, 8, false), 16));
    assertThat(report.failed()).isEqualTo(6);
    assertThat(report.failures().keySet()).allMatch(failure -> failure.startsWith("UNAVAILABLE"));
  }

  @Test
  void aRateIsNotExceeded() throws InterruptedException {
    Load load =
        new Load(
            List.of(server.endpoint()), LoopbackServer::dial, 1, 10, 1, NO_TIME, 50, LONG, 200);
    long start = System.nanoTime();
    Report report = run(load, Workload.put(KeySpace.of(500, 8, false), 16));
    assertThat(report.succeeded()).isEqualTo(50);
    assertThat(Duration.ofNanos(System.nanoTime() - start))
        .as("49 intervals of 5 ms")
        .isGreaterThanOrEqualTo(Duration.ofMillis(245));
  }

  @Test
  void timeEndsARunWithoutATotal() throws InterruptedException {
    Load load =
        new Load(
            List.of(server.endpoint()),
            LoopbackServer::dial,
            1,
            1,
            1,
            NO_TIME,
            Long.MAX_VALUE,
            Duration.ofMillis(300),
            0);
    Report report = run(load, Workload.put(KeySpace.of(500, 8, false), 16));
    assertThat(report.succeeded()).isPositive();
    assertThat(report.seconds()).isGreaterThanOrEqualTo(0.3);
  }

  @Test
  void anInterruptEndsARunWithAReport() throws InterruptedException {
    Load endless = load(1, 1, NO_TIME, Long.MAX_VALUE);
    Thread run = Thread.currentThread();
    Report report =
        Generator.run(
            endless,
            Workload.put(KeySpace.of(500, 8, false), 16),
            (_, _) -> {
              if (store.puts.get() > 10) {
                run.interrupt();
              }
            });
    assertThat(report.succeeded()).isGreaterThan(10);
    assertThat(report.seconds()).isLessThan(LONG.toSeconds());
  }

  private static Report run(Load load, Workload workload) throws InterruptedException {
    return Generator.run(load, workload, (_, _) -> {});
  }

  private Load load(int connections, int clients, Duration warmup, long total) {
    return new Load(
        List.of(server.endpoint()),
        LoopbackServer::dial,
        connections,
        clients,
        1,
        warmup,
        total,
        LONG,
        0);
  }

  /// A server that records the keys and counts the puts.
  private static final class Store extends KVGrpc.KVImplBase {

    private final Set<String> keys = ConcurrentHashMap.newKeySet();
    private final AtomicLong puts = new AtomicLong();
    private final AtomicInteger inFlight = new AtomicInteger();
    private final AtomicInteger mostInFlight = new AtomicInteger();
    private final Executor later =
        CompletableFuture.delayedExecutor(2, TimeUnit.MILLISECONDS, Runnable::run);
    private final CompletableFuture<Boolean> hasFirstBatch = new CompletableFuture<>();
    private volatile Status error = Status.OK;

    /// The number of puts that must arrive before any gets its response.
    private volatile int firstBatch = 1;

    @Override
    public void put(PutRequest request, StreamObserver<PutResponse> client) {
      mostInFlight.accumulateAndGet(inFlight.incrementAndGet(), Math::max);
      if (puts.incrementAndGet() == firstBatch) {
        hasFirstBatch.complete(true);
      }
      keys.add(request.getKey().toStringUtf8());
      var _ = hasFirstBatch.thenRunAsync(() -> respond(client), later);
    }

    private void respond(StreamObserver<PutResponse> client) {
      inFlight.decrementAndGet();
      if (error.isOk()) {
        client.onNext(PutResponse.getDefaultInstance());
        client.onCompleted();
      } else {
        client.onError(error.asRuntimeException());
      }
    }
  }
}
