package sampo.service.request;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import sampo.etcd.EtcdError;
import sampo.fairness.Backlog;
import sampo.fairness.FairQueue;
import sampo.fairness.Flow;
import sampo.fairness.Priority;
import sampo.util.time.Time;

/// The threads for work that takes too long for the event loop of a connection: the slices of large
/// reads, the chunks of responses and streams, old events for watchers, and hashes.
///
/// Tasks wait in a [FairQueue], and each flow is charged the time that its tasks take. The number
/// of requests is bounded. Their tasks are always accepted, since a request has one at a time.
/// Thread-safe.
public final class BulkReads implements Executor {

  /// The cost of a task until its time is known.
  private static final long TASK_NANOS = 50_000;

  private final Executor threads;
  private final int maxRequests;
  private final Time time;
  private final FairQueue<Runnable> tasks = new FairQueue<>(_ -> {});
  private final Runnable runNext = this::runNext;
  private final Map<Flow, Integer> requestsByFlow = new HashMap<>();
  private int requests;
  private long rejected;

  /// @param threads runs tasks; its queue must be unbounded
  /// @param maxRequests the number of requests above which those of the heaviest flows are rejected
  public BulkReads(Executor threads, int maxRequests, Time time) {
    this.threads = threads;
    this.maxRequests = maxRequests;
    this.time = time;
  }

  /// Runs a short task of the member itself.
  @Override
  public void execute(Runnable task) {
    execute(task, Flow.LOCAL, Priority.SMALL);
  }

  /// The executor for bulk work that its sender has divided among clients already.
  public Executor background() {
    return task -> execute(task, Flow.LOCAL, Priority.BULK);
  }

  /// Runs a task of a request that has been admitted.
  ///
  /// @throws RejectedExecutionException during shutdown
  public void execute(Runnable task, Flow flow, Priority priority) {
    FairQueue.Waiting<Runnable> waiting;
    synchronized (this) {
      long now = time.nanoTime();
      waiting = tasks.add(task, flow, priority, TASK_NANOS, now, FairQueue.NO_TIMEOUT);
    }
    try {
      threads.execute(runNext);
    } catch (RejectedExecutionException stopping) {
      synchronized (this) {
        if (tasks.remove(waiting)) {
          throw stopping;
        }
      }
    }
  }

  private void runNext() {
    long began = time.nanoTime();
    FairQueue.Waiting<Runnable> next;
    synchronized (this) {
      next = tasks.poll(began);
    }
    if (next == null) {
      return;
    }
    try {
      next.item().run();
    } finally {
      synchronized (this) {
        tasks.charge(next.flow(), next.priority(), time.nanoTime() - began);
      }
    }
  }

  /// Counts a request until [#leave]. Fails with TOO_MANY_REQUESTS if there are too many, unless
  /// its flow has fewer than the average.
  synchronized void admit(Flow flow) {
    long own = requestsByFlow.getOrDefault(flow, 0);
    if (requests >= maxRequests && own > 0 && own * requestsByFlow.size() >= requests) {
      rejected++;
      throw EtcdError.TOO_MANY_REQUESTS.exception();
    }
    requests++;
    requestsByFlow.merge(flow, 1, Integer::sum);
  }

  synchronized void leave(Flow flow) {
    requests--;
    requestsByFlow.computeIfPresent(flow, (_, own) -> own == 1 ? null : own - 1);
  }

  /// The executor for new requests of one task. Its `execute` fails with TOO_MANY_REQUESTS if too
  /// many requests wait, and with STOPPED during shutdown.
  Executor requests(Flow flow) {
    return request -> {
      admit(flow);
      Runnable task =
          () -> {
            leave(flow);
            request.run();
          };
      try {
        execute(task, flow, Priority.BULK);
      } catch (RejectedExecutionException stopping) {
        leave(flow);
        throw EtcdError.STOPPED.exception();
      }
    };
  }

  /// The tasks that wait for a thread.
  public synchronized Backlog backlog() {
    var all = tasks.backlog(time.nanoTime());
    return new Backlog(all.delays(), all.served(), all.waitedNanos(), rejected);
  }
}
