package actors.snapshot;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// Counts the commits of this member that take much longer than usual, so that a transfer of the
/// store can give way to them ([SnapshotPace]).
///
/// It times one entry after the other, from the start of its journal write until it is applied. So
/// a delay counts whatever its cause: the disk, the CPUs or the network of any member of the
/// quorum. The usual latency follows the load within seconds, but only within minutes during a
/// transfer, whose own effect must not become usual.
///
/// Thread-safe.
public final class CommitLatency {

  /// A commit is late if it takes twice the usual time and this much more.
  private static final long TOLERANCE_NANOS = TimeUnit.MILLISECONDS.toNanos(15);

  /// The time over which the usual latency is averaged.
  private static final long AVERAGE_NANOS = TimeUnit.SECONDS.toNanos(3);

  private static final long AVERAGE_IN_TRANSFER_NANOS = TimeUnit.MINUTES.toNanos(5);

  /// The fewest commits that the usual latency is the average of.
  private static final int MIN_SAMPLES = 10;

  /// Counters since startup.
  ///
  /// @param logBytes the bytes that were written to the journal
  public record Counts(long lateCommits, long logBytes) {}

  private final LongSupplier nanoTime;
  private long appliedIndex;

  /// The entry that is timed; 0 if there is none.
  private long timedIndex;

  private long timedSince;
  private long samples;
  private double usualNanos;
  private long lastSample;
  private long lastRead;
  private long lateCommits;
  private long logBytes;

  /// @param nanoTime as [System#nanoTime]
  public CommitLatency(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    this.lastSample = nanoTime.getAsLong();
    this.lastRead = lastSample - AVERAGE_NANOS;
  }

  /// Notes a write of the journal that has just ended.
  ///
  /// @param lastIndex the index of its last entry; 0 if it has none
  /// @param nanos its duration
  public synchronized void written(long lastIndex, long bytes, long nanos) {
    logBytes += bytes;
    // A lower index means that the timed entry was replaced.
    if (lastIndex > appliedIndex && (timedIndex == 0 || lastIndex <= timedIndex)) {
      timedIndex = lastIndex;
      timedSince = nanoTime.getAsLong() - nanos;
    }
  }

  /// Notes that the store has applied the log up to `index`.
  public synchronized void applied(long index) {
    appliedIndex = index;
    if (timedIndex == 0 || index < timedIndex) {
      return;
    }
    timedIndex = 0;
    long now = nanoTime.getAsLong();
    long latency = now - timedSince;
    if (samples > 0 && latency > 2 * usualNanos + TOLERANCE_NANOS) {
      lateCommits++;
    }
    double period = now - lastRead < AVERAGE_NANOS ? AVERAGE_IN_TRANSFER_NANOS : AVERAGE_NANOS;
    double weight =
        ++samples <= MIN_SAMPLES
            ? 1.0 / samples
            : Math.min(1.0 / MIN_SAMPLES, (now - lastSample) / period);
    usualNanos += weight * (latency - usualNanos);
    lastSample = now;
  }

  /// The counters. Only transfers read them, so a call also says that one is running.
  synchronized Counts counts() {
    lastRead = nanoTime.getAsLong();
    return new Counts(lateCommits, logBytes);
  }
}
