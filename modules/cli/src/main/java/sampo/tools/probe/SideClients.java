package sampo.tools.probe;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import sampo.etcd.etcdserverpb.RangeResponse;
import sampo.tools.verify.leases.LeaseHistory;

/// The clients that run beside the clients of the shared keys: watchers, lease clients, and those
/// of an [Extension].
final class SideClients implements AutoCloseable {

  /// The number of events that all watchers together may receive, so that a small heap is enough.
  private static final long MAX_EVENTS = 500_000;

  /// The time limit for events that must happen at the end, on a busy machine.
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private static final long POLL_NANOS = Duration.ofMillis(50).toNanos();

  private final Plan plan;
  private final Endpoints endpoints;
  private final ReceivedEvents receivedEvents = new ReceivedEvents(MAX_EVENTS);
  private final Queue<LeaseHistory> leases = new ConcurrentLinkedQueue<>();
  private final AtomicLong lastRevision = new AtomicLong(Long.MAX_VALUE);
  private final ExecutorService watchers = Executors.newVirtualThreadPerTaskExecutor();
  private final ExecutorService others = Executors.newVirtualThreadPerTaskExecutor();
  private volatile boolean isStopped;

  /// @param before the last store revision before the workload
  SideClients(
      Plan plan,
      Duration longestLeaseUse,
      Extension extension,
      long before,
      Endpoints endpoints,
      Recorder recorder) {
    this.plan = plan;
    this.endpoints = endpoints;
    for (int i = 0; i < plan.sideCounts().watchers(); i++) {
      watchers.execute(
          new Watcher(i, plan, before, endpoints, recorder, receivedEvents, lastRevision));
    }
    for (int i = 0; i < plan.sideCounts().leaseClients(); i++) {
      others.execute(
          new LeaseClient(i, plan, longestLeaseUse, endpoints, recorder, leases, () -> isStopped));
    }
    var context =
        new Extension.Context(
            plan, before, endpoints, recorder, receivedEvents, leases, () -> isStopped);
    extension.clients(context).forEach(others::execute);
  }

  ReceivedEvents receivedEvents() {
    return receivedEvents;
  }

  /// Returns the history of each lease; complete after [#stopOthers].
  List<LeaseHistory> leases() {
    return List.copyOf(leases);
  }

  /// Stops all clients except the watchers, and waits until all leases should have ended.
  void stopOthers() throws InterruptedException {
    isStopped = true;
    others.shutdown();
    if (!others.awaitTermination(6 * plan.deadline().toNanos(), NANOSECONDS)) {
      throw new IllegalStateException("side clients do not stop");
    }
    long end = System.nanoTime() + LeaseClient.LONGEST_TTL.plus(TIMEOUT).toNanos();
    while (plan.sideCounts().leaseClients() > 0 && hasLeasedKeys() && System.nanoTime() < end) {
      LockSupport.parkNanos(POLL_NANOS);
    }
  }

  private boolean hasLeasedKeys() {
    try {
      RangeResponse left =
          (RangeResponse) endpoints.callAny(Keys.leased(plan).all(), plan.deadline(), 1);
      return left.getKvsList().stream().anyMatch(pair -> pair.getLease() != 0);
    } catch (StatusRuntimeException noAnswer) {
      return true;
    }
  }

  /// Stops each watcher when it has received all events up to a revision.
  ///
  /// @return whether all watchers received them in time
  boolean stopWatchers(long revision) throws InterruptedException {
    lastRevision.set(revision);
    watchers.shutdown();
    if (watchers.awaitTermination(TIMEOUT.toNanos(), NANOSECONDS)) {
      return true;
    }
    watchers.shutdownNow();
    var _ = watchers.awaitTermination(TIMEOUT.toNanos(), NANOSECONDS);
    return false;
  }

  @Override
  public void close() {
    isStopped = true;
    others.shutdownNow();
    watchers.shutdownNow();
  }
}
