package sampo.monitoring.insight;

import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.HdrHistogram.IntCountsHistogram;

/// The latest writes of the log to the disk of this member: when each began and was durable, and up
/// to which entry. Thread-safe.
public final class JournalTimes {

  /// The number of writes that are kept; a power of two. A fast disk makes some thousand a second.
  private static final int KEPT = 4096;

  private static final long MAX_MICROS = 60_000_000;

  /// The writes that tell how fast the disk is now, and their greatest age.
  private static final int LATEST = 8;

  private static final long LATEST_NANOS = TimeUnit.SECONDS.toNanos(30);

  /// The first writes of a process also load classes, and so say nothing about the disk.
  private static final int COLD_WRITES = 16;

  private int coldWrites;
  private long coldUntil;

  private final long[] lastIndex = new long[KEPT];
  private final long[] began = new long[KEPT];
  private final long[] durable = new long[KEPT];
  private long count;
  private final IntCountsHistogram micros = new IntCountsHistogram(MAX_MICROS, 1);

  /// A write, in the units of [System#nanoTime].
  record Write(long began, long durable) {

    static final Write UNKNOWN = new Write(0, 0);
  }

  /// Notes a write that is durable now.
  ///
  /// @param index the index of its last entry; 0 if it has none
  public synchronized void written(long index, long nanos) {
    micros.recordValue(Math.clamp(TimeUnit.NANOSECONDS.toMicros(nanos), 0, MAX_MICROS));
    if (index == 0) {
      return;
    }
    if (count > 0 && lastIndex[slot(count - 1)] >= index) {
      count = 0; // Entries were replaced, so the earlier writes do not count any more.
    }
    int slot = slot(count++);
    durable[slot] = System.nanoTime();
    began[slot] = durable[slot] - nanos;
    lastIndex[slot] = index;
    if (coldWrites < COLD_WRITES) {
      coldWrites++;
      coldUntil = durable[slot];
    }
  }

  /// The number of completed steps of [Insight] that began after the first writes, at least.
  ///
  /// @param now in the units of [System#nanoTime]
  public synchronized long warmSteps(long now) {
    return coldWrites < COLD_WRITES
        ? 0
        : Math.max(0, (now - coldUntil) / Insight.STEP.toNanos() - 1);
  }

  private static int slot(long number) {
    return (int) number & (KEPT - 1);
  }

  /// The write with an entry; [Write#UNKNOWN] if it is too long ago.
  synchronized Write of(long index) {
    long low = Math.max(0, count - KEPT);
    long high = count;
    boolean isKnown = low < high && (low == 0 || lastIndex[slot(low)] < index);
    while (low < high) {
      long middle = (low + high) >>> 1;
      if (lastIndex[slot(middle)] < index) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return isKnown && low < count ? new Write(began[slot(low)], durable[slot(low)]) : Write.UNKNOWN;
  }

  /// The time that three quarters of the latest writes have at least taken, so that single slow
  /// ones do not count; 0 if there were too few.
  ///
  /// @param now in the units of [System#nanoTime]
  public synchronized long usualMicros(long now) {
    long[] nanos =
        LongStream.range(Math.max(0, count - LATEST), count)
            .filter(number -> now - durable[slot(number)] < LATEST_NANOS)
            .map(number -> durable[slot(number)] - began[slot(number)])
            .sorted()
            .toArray();
    return nanos.length < LATEST / 2
        ? 0
        : Math.max(1, TimeUnit.NANOSECONDS.toMicros(nanos[nanos.length / 4]));
  }

  /// The time that 99 % of the writes since the last call have not exceeded; 0 if there were none.
  public synchronized long takeP99Micros() {
    long p99 = micros.getTotalCount() == 0 ? 0 : micros.getValueAtPercentile(99);
    micros.reset();
    return p99;
  }
}
