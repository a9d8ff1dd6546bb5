package actors.snapshot;

import java.util.concurrent.TimeUnit;

/// Estimates the time that a transfer still needs, from its rate in about the last ten seconds.
final class RemainingTime {

  private static final double SECOND = TimeUnit.SECONDS.toNanos(1);

  /// The time after which bytes count 1/e as much.
  private static final double MEMORY_SECONDS = 10;

  /// The bytes and the seconds so far, each weighted by its age at [#last].
  private double bytes;

  private double seconds;
  private long last;

  /// Notes bytes that have arrived.
  ///
  /// @param now as [System#nanoTime]
  void add(int more, long now) {
    double passed = bytes == 0 ? 0 : (now - last) / SECOND;
    double weight = Math.exp(-passed / MEMORY_SECONDS);
    bytes = bytes * weight + more;
    seconds = seconds * weight + passed;
    last = now;
  }

  /// The seconds for `left` bytes, rounded up; 0 before the first bytes.
  long seconds(long left, long now) {
    return bytes < 1 ? 0 : (long) Math.ceil(left * (seconds + (now - last) / SECOND) / bytes);
  }
}
