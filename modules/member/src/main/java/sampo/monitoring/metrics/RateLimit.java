package sampo.monitoring.metrics;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/// Allows one line of the log every ten seconds. Thread-safe.
public final class RateLimit {

  private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final LongSupplier nanoTime;

  /// The time from which on the next line is allowed.
  private final AtomicLong next;

  /// @param nanoTime the clock, in the units of [System#nanoTime]
  public RateLimit(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    this.next = new AtomicLong(nanoTime.getAsLong());
  }

  /// Whether a line may be logged now. If so, the next one has to wait.
  public boolean allows() {
    long now = nanoTime.getAsLong();
    long due = next.get();
    return now - due >= 0 && next.compareAndSet(due, now + INTERVAL_NANOS);
  }
}
