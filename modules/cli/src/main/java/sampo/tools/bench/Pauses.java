package sampo.tools.bench;

import java.util.concurrent.atomic.AtomicLong;

/// Measures the longest time in which no connection has received a successful response. Clients see
/// such a pause when the leader of a cluster changes.
final class Pauses {

  private final AtomicLong lastNanos = new AtomicLong(Long.MIN_VALUE);
  private final AtomicLong longestNanos = new AtomicLong();

  /// Notes a successful response.
  ///
  /// @param now the time of [System#nanoTime]
  void note(long now) {
    long last = lastNanos.getAndSet(now);
    if (last != Long.MIN_VALUE && now - last > longestNanos.get()) {
      longestNanos.accumulateAndGet(now - last, Math::max);
    }
  }

  double longestMicros() {
    return longestNanos.get() / 1000.0;
  }
}
