package sampo.tools.bench;

import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.ByteString;
import io.grpc.Status;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import sampo.etcd.etcdserverpb.KVGrpc;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.PutResponse;

/// Measures the fan-out of events: one client puts a key that many watchers watch. The latency of
/// an event is the time from the moment at which its put is due to its arrival at a watcher.
///
/// Without a rate, a put is sent when all watchers have received the events of all but the last few
/// puts.
public final class FanOut {

  private static final long LONGEST_WAIT_SECONDS = 60;

  /// The answers to a put that every later put would get too.
  private static final Set<Status.Code> REFUSALS =
      EnumSet.of(
          Status.Code.PERMISSION_DENIED,
          Status.Code.UNAUTHENTICATED,
          Status.Code.INVALID_ARGUMENT,
          Status.Code.UNIMPLEMENTED);

  private static final ByteString KEY = ByteString.copyFromUtf8("sampo-bench/fan-out");

  private final Load load;
  private final int putsInFlight;
  private final int valueBytes;
  private final Generator.Progress progress;
  private final FanOutWatchers allWatchers;
  private final Connections connections;

  private FanOut(
      Load load,
      int putsInFlight,
      int valueBytes,
      Generator.Progress progress,
      Connections connections) {
    this.load = load;
    this.putsInFlight = putsInFlight;
    this.valueBytes = valueBytes;
    this.progress = progress;
    this.connections = connections;
    this.allWatchers = new FanOutWatchers(load.clients());
  }

  /// Runs the load to its end. Its clients are the watchers, its total is the number of puts, and
  /// the report counts events.
  ///
  /// @param streams the number of watch streams, which the watchers share
  /// @param putsInFlight the highest number of puts whose events have not all been received; only
  ///   used without a rate
  /// @param valueBytes the size of each value, at least 8
  /// @throws InterruptedException if this thread is interrupted
  /// @throws IllegalArgumentException if there are more streams than watchers, if `putsInFlight` is
  ///   not positive, or if the values are too short for a timestamp
  public static Report run(
      Load load, int streams, int putsInFlight, int valueBytes, Generator.Progress progress)
      throws InterruptedException {
    if (streams < 1 || streams > load.clients()) {
      throw new IllegalArgumentException("--streams must be between 1 and --clients");
    }
    if (putsInFlight < 1) {
      throw new IllegalArgumentException("--puts must be at least 1");
    }
    if (valueBytes < Long.BYTES) {
      throw new IllegalArgumentException("--val-size must be at least " + Long.BYTES);
    }
    Connections connections = new Connections(load);
    try {
      return new FanOut(load, putsInFlight, valueBytes, progress, connections).run(streams);
    } finally {
      connections.close();
    }
  }

  private Report run(int streams) throws InterruptedException {
    List<Watchers> all = new ArrayList<>();
    for (int i = 0; i < streams; i++) {
      int connection = i % load.connections();
      int watchers = load.clients() / streams + (i < load.clients() % streams ? 1 : 0);
      Watchers group = new Watchers(KEY, watchers, allWatchers, connections.tally(connection));
      group.start(connections.channel(connection));
      all.add(group);
    }
    boolean complete = allWatchers.awaitCreated(LONGEST_WAIT_SECONDS);
    long startNanos = System.nanoTime();
    long startCpuNanos = Generator.cpuNanos();
    if (complete) {
      put(load.warmup().toNanos(), Long.MAX_VALUE, true);
      allWatchers.awaitAllReceived(LONGEST_WAIT_SECONDS);
      startNanos = System.nanoTime();
      startCpuNanos = Generator.cpuNanos();
      allWatchers.startCounting();
      put(load.longest().toNanos(), load.total(), false);
      allWatchers.awaitAllReceived(LONGEST_WAIT_SECONDS);
    } else if (!allWatchers.isOver()) {
      connections
          .tally(0)
          .add(0, Status.UNAVAILABLE.withDescription("not all watchers were created"));
    }
    Report report = report(startNanos, startCpuNanos);
    all.forEach(Watchers::cancel);
    return report;
  }

  private Report report(long startNanos, long startCpuNanos) {
    return new Report(
        "watch",
        load.connections(),
        load.clients(),
        (System.nanoTime() - startNanos) / (double) TimeUnit.SECONDS.toNanos(1),
        connections.latencyMicros(),
        connections.longestPauseMicros(),
        connections.failures(),
        (Generator.cpuNanos() - startCpuNanos) / (double) TimeUnit.MICROSECONDS.toNanos(1));
  }

  private void put(long longestNanos, long most, boolean warming) throws InterruptedException {
    long startNanos = System.nanoTime();
    long passed = 0;
    for (long i = 0; i < most && passed < longestNanos && !allWatchers.isOver(); i++) {
      if (load.ratePerSecond() == 0
          && !allWatchers.awaitReceived(putsInFlight - 1, LONGEST_WAIT_SECONDS)) {
        if (allWatchers.isOver()) {
          return;
        }
        connections
            .tally(0)
            .add(
                0,
                Status.DEADLINE_EXCEEDED.withDescription(
                    "not all watchers received the last event"));
        return;
      }
      put(due(startNanos, i));
      passed = System.nanoTime() - startNanos;
      progress.at(warming ? 0 : (double) passed / longestNanos, warming);
    }
  }

  /// Waits until a put is due, and returns that time.
  private long due(long startNanos, long number) throws InterruptedException {
    if (load.ratePerSecond() == 0) {
      return System.nanoTime();
    }
    long dueNanos = startNanos + number * TimeUnit.SECONDS.toNanos(1) / load.ratePerSecond();
    long waitNanos = dueNanos - System.nanoTime();
    if (waitNanos > 0) {
      TimeUnit.NANOSECONDS.sleep(waitNanos);
    }
    return dueNanos;
  }

  private void put(long dueNanos) {
    byte[] value = new byte[valueBytes];
    ByteBuffer.wrap(value).putLong(dueNanos);
    PutRequest request =
        PutRequest.newBuilder().setKey(KEY).setValue(ByteString.copyFrom(value)).build();
    allWatchers.expectEvent();
    ListenableFuture<PutResponse> response =
        KVGrpc.newFutureStub(connections.channel(0))
            .withDeadlineAfter(LONGEST_WAIT_SECONDS, TimeUnit.SECONDS)
            .put(request);
    response.addListener(() -> countFailure(response), Runnable::run);
  }

  private void countFailure(ListenableFuture<PutResponse> response) {
    try {
      Futures.getDone(response);
    } catch (ExecutionException failure) {
      Status status = Status.fromThrowable(failure);
      connections.tally(0).add(0, status);
      if (REFUSALS.contains(status.getCode())) {
        allWatchers.giveUp();
      }
    }
  }
}
