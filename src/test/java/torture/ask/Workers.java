package torture.ask;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import sampo.client.ClientException;
import sampo.etcd.EtcdException;

/// Threads that each run one step of a [Workload] again and again.
final class Workers {

  private static final Duration LONGEST_INTERVAL = Duration.ofMillis(600);
  private static final Duration BACKOFF = Duration.ofMillis(50);

  private final CountDownLatch stopped = new CountDownLatch(1);
  private final List<Worker> workers = new ArrayList<>();
  private final Map<String, Long> counts;
  private final Consumer<String> violations;

  /// @param counts gets the successful steps by the first word of their name; thread-safe
  /// @param violations gets the failures that the client does not document; thread-safe
  Workers(Map<String, Long> counts, Consumer<String> violations) {
    this.counts = counts;
    this.violations = violations;
  }

  void start(Application application, String name, Workload.Step step, RandomGenerator random) {
    var worker = new Worker(application, name, step, random);
    workers.add(worker);
    worker.thread.start();
  }

  /// Lets each thread end after one more step has succeeded. The load decreases meanwhile, so a
  /// slow machine serves the last ones too.
  void stop() {
    stopped.countDown();
  }

  /// A thread that has not ended.
  Optional<String> running() {
    return workers.stream()
        .filter(worker -> worker.thread.isAlive())
        .findFirst()
        .map(worker ->
            "%s makes no progress; its last failure: %s".formatted(worker, worker.failure));
  }

  private final class Worker {
    private final Application application;
    private final String name;
    private final Workload.Step step;
    private final RandomGenerator random;
    private final Thread thread = Thread.ofVirtual().unstarted(this::run);
    private volatile String failure = "none";

    Worker(Application application, String name, Workload.Step step, RandomGenerator random) {
      this.application = application;
      this.name = name;
      this.step = step;
      this.random = random;
    }

    private void run() {
      try {
        long interval = random.nextLong(LONGEST_INTERVAL.toNanos());
        while (!stopped.await(interval, TimeUnit.NANOSECONDS)) {
          long begun = System.nanoTime();
          attempt();
          // A slow machine gets less load.
          interval = 2 * (System.nanoTime() - begun) + random.nextLong(LONGEST_INTERVAL.toNanos());
        }
        while (!attempt()) {
          LockSupport.parkNanos(BACKOFF.toNanos());
        }
      } catch (InterruptedException | RuntimeException thrown) {
        violations.accept(this + " has ended with " + thrown);
      }
    }

    /// @return whether the step has succeeded
    private boolean attempt() throws InterruptedException {
      try {
        step.run(random);
        counts.merge(name.split(" ", 2)[0], 1L, Long::sum);
        return true;
      } catch (ExecutionException failed) {
        failure = String.valueOf(failed.getCause());
        switch (failed.getCause()) {
          case ClientException.OutcomeUnknown _ -> counts.merge("unknown outcomes", 1L, Long::sum);
          case ClientException _, EtcdException _, CancellationException _ -> {}
          case IllegalStateException _ when name.equals("states") -> {} // another incarnation
          case null, default -> violations.accept(this + " has failed with " + failure);
        }
        return false;
      }
    }

    @Override
    public String toString() {
      return "the thread \"%s\" of %s".formatted(name, application);
    }
  }
}
