package actors.snapshot;

import actors.snapshot.CommitLatency.Counts;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import sampo.raft.MemberId;

/// The rate of a transfer of the store. It grows while the commits of the cluster are as fast as
/// usual, and falls when one is late ([CommitLatency]), as TCP's does with lost packets.
///
/// It never falls below the minimum, nor below twice the rate of the log. So the log that the
/// receiver must replay afterwards is at most about half as large as the store.
///
/// Only one thread at a time may use it.
public final class SnapshotPace {

  /// The time between two changes of the rate.
  static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /// In bytes per second.
  static final double FIRST_RATE = 64 << 20;

  /// The factors by which the rate changes in one interval. It grows fast at first, and again once
  /// no commit has been late for [#CALM_INTERVALS].
  private static final double FAST_INCREASE = 1.25;

  private static final double INCREASE = 1.06;
  private static final double DECREASE = 0.8;
  private static final int CALM_INTERVALS = 10;

  /// The time for which a transfer may make up for bytes that it has not sent.
  private static final long BURST_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  private static final double SECOND = TimeUnit.SECONDS.toNanos(1);

  private final long minRate;
  private final LongSupplier nanoTime;
  private final Map<MemberId, Counts> known = new HashMap<>();
  private double rate = FIRST_RATE;
  private double logRate;
  private int calmIntervals = CALM_INTERVALS;

  /// The time from which more bytes may be sent.
  private long next;

  /// The start of the current interval, and what has happened in it.
  private long since;

  private long sentBytes;
  private long logBytes;
  private boolean isLate;

  /// @param minRate in bytes per second; at least one chunk a second is sent, so that the other
  ///   side does not time out. 0 to never slow down
  /// @param nanoTime as [System#nanoTime]
  SnapshotPace(long minRate, LongSupplier nanoTime) {
    this.minRate = minRate == 0 ? 0 : Math.max(minRate, FileTransfer.CHUNK_BYTES);
    this.nanoTime = nanoTime;
    this.since = nanoTime.getAsLong();
    this.next = since;
  }

  /// The task that a sender of rows runs after each piece: it waits as long as the commits of this
  /// member require. Receivers of released versions do not pace a transfer themselves.
  public static Runnable ofRows(long minRate, MemberId self, CommitLatency commits) {
    var pace = new SnapshotPace(minRate, System::nanoTime);
    return () -> {
      pace.observe(self, commits.counts());
      pace.sent(SnapshotTransfer.PIECE_BYTES);
      LockSupport.parkNanos(pace.waitNanos());
    };
  }

  /// Notes the current counters of a member whose commits the transfer may delay.
  void observe(MemberId member, Counts counts) {
    Counts before = known.put(member, counts);
    if (before != null) {
      isLate |= counts.lateCommits() > before.lateCommits();
      // All members write the same log.
      logBytes += Math.max(0, counts.logBytes() - before.logBytes()) / known.size();
    }
  }

  /// Notes bytes that are on their way.
  void sent(int bytes) {
    long now = nanoTime.getAsLong();
    if (now - since >= INTERVAL_NANOS) {
      adjust((now - since) / SECOND);
      since = now;
    }
    sentBytes += bytes;
    next = now + Math.max(next - now, -BURST_NANOS) + (long) (bytes * SECOND / rate);
  }

  private void adjust(double seconds) {
    logRate += Math.min(1, seconds) * (logBytes / seconds - logRate);
    if (isLate && sentBytes > 0) {
      calmIntervals = 0;
      rate *= DECREASE;
    } else if (sentBytes / seconds > rate * DECREASE) {
      // A rate that the disk or the network does not allow would have to fall long to no effect.
      rate *= ++calmIntervals > CALM_INTERVALS ? FAST_INCREASE : INCREASE;
    }
    rate = Math.max(rate, Math.max((double) minRate, 2 * logRate));
    sentBytes = 0;
    logBytes = 0;
    isLate = false;
  }

  /// The time until more bytes may be sent, in nanoseconds.
  long waitNanos() {
    return minRate == 0 ? 0 : Math.max(0, next - nanoTime.getAsLong());
  }
}
