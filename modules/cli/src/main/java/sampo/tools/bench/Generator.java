package sampo.tools.bench;

import com.sun.management.OperatingSystemMXBean;
import io.grpc.Channel;
import java.lang.management.ManagementFactory;
import java.util.concurrent.TimeUnit;

/// Generates the load: starts the clients of a workload and measures them.
public final class Generator {

  private static final long PROGRESS_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
  private static final long LAST_ANSWERS_NANOS = TimeUnit.SECONDS.toNanos(15);

  /// Receives the progress of the run a few times per second, as a number from 0 to 1.
  public interface Progress {
    void at(double done, boolean warming);
  }

  private final Load load;
  private final Work work;
  private final Progress progress;
  private final Run run;

  private Generator(Load load, Work work, Progress progress) {
    this.load = load;
    this.work = work;
    this.progress = progress;
    this.run = new Run(load);
  }

  /// Runs the load to its end. If this thread is interrupted after the warm-up, the run ends early,
  /// and the report has what was measured until then.
  ///
  /// @throws InterruptedException if this thread is interrupted before or after that time
  public static Report run(Load load, Work work, Progress progress) throws InterruptedException {
    return new Generator(load, work, progress).run();
  }

  private Report run() throws InterruptedException {
    Connections connections = new Connections(load);
    try {
      long startNanos = System.nanoTime();
      long startCpuNanos = cpuNanos();
      start(connections);
      if (!load.warmup().isZero()) {
        waitFor(load.warmup().toNanos(), true);
        startNanos = System.nanoTime();
        startCpuNanos = cpuNanos();
        run.measure();
      }
      try {
        waitFor(load.longest().toNanos(), false);
      } catch (InterruptedException earlyEnd) {
        // The interrupt ends the run and nothing else.
      }
      run.end();
      run.awaitIdle(LAST_ANSWERS_NANOS);
      return new Report(
          work.name(),
          load.connections(),
          load.clients(),
          (System.nanoTime() - startNanos) / (double) TimeUnit.SECONDS.toNanos(1),
          connections.latencyMicros(),
          connections.longestPauseMicros(),
          connections.failures(),
          (cpuNanos() - startCpuNanos) / (double) TimeUnit.MICROSECONDS.toNanos(1));
    } finally {
      connections.close();
    }
  }

  private void start(Connections connections) {
    for (int i = 0; i < load.clients(); i++) {
      int connection = i % load.connections();
      Channel channel = connections.channel(connection);
      Pacer pacer = new Pacer(run, connections.loops(), connections.tally(connection));
      switch (work) {
        case Workload workload -> new Client(workload, channel, pacer).next();
        case KeepAlives leases -> new LeaseHolder(leases, channel, pacer).begin();
      }
    }
  }

  /// Waits for the end of a phase and reports its progress.
  private void waitFor(long longestNanos, boolean warming) throws InterruptedException {
    long startNanos = System.nanoTime();
    for (long passed = 0; passed < longestNanos; passed = System.nanoTime() - startNanos) {
      if (run.awaitExhausted(Math.min(PROGRESS_NANOS, longestNanos - passed))) {
        break;
      }
      double sent = warming ? 0 : 1 - (double) run.left() / load.total();
      progress.at(Math.max(sent, (double) passed / longestNanos), warming);
    }
  }

  static long cpuNanos() {
    return ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getProcessCpuTime();
  }
}
