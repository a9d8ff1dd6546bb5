package sampo.tools.copy;

import java.time.Duration;

/// Limits how often a task runs: after a minimal interval, and for at most a tenth of the time.
final class Interval {

  private final long minNanos;
  private long next = System.nanoTime();

  Interval(Duration min) {
    this.minNanos = min.toNanos();
    this.next += minNanos;
  }

  void runIfDue(Runnable task) {
    long start = System.nanoTime();
    if (start - next >= 0) {
      task.run();
      long end = System.nanoTime();
      next = end + Math.max(minNanos, 9 * (end - start));
    }
  }
}
