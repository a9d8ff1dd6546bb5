package actors.snapshot;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/// Slows down the snapshots that a member sends while the cluster has writes. At full speed they
/// take all processors of a small machine, and each write would wait for them.
///
/// Only the thread of [SnapshotTransfer] may use it.
public final class SnapshotPace implements Runnable {

  /// The time after a write in which snapshots are slow.
  private static final long BUSY_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final long restNanos;
  private final LongSupplier appliedIndex;
  private final LongSupplier nanoTime;
  private long lastIndex;
  private long lastWrite;

  /// @param bytesPerSecond the speed while the cluster has writes, but at least one piece per
  ///   second, so that the receiver does not give up; 0 for no limit
  /// @param appliedIndex the index of the last applied entry of the log
  /// @param nanoTime as [System#nanoTime]
  public SnapshotPace(long bytesPerSecond, LongSupplier appliedIndex, LongSupplier nanoTime) {
    this.restNanos =
        bytesPerSecond == 0
            ? 0
            : TimeUnit.SECONDS.toNanos(1)
                * SnapshotTransfer.PIECE_BYTES
                / Math.max(bytesPerSecond, SnapshotTransfer.PIECE_BYTES);
    this.appliedIndex = appliedIndex;
    this.nanoTime = nanoTime;
    this.lastIndex = appliedIndex.getAsLong();
    this.lastWrite = nanoTime.getAsLong() - BUSY_NANOS;
  }

  /// Waits after a piece was sent, if that is necessary.
  @Override
  public void run() {
    long rest = rest();
    if (rest > 0) {
      LockSupport.parkNanos(rest);
    }
  }

  /// The time to wait before the next piece, in nanoseconds.
  long rest() {
    long now = nanoTime.getAsLong();
    long index = appliedIndex.getAsLong();
    if (index != lastIndex) {
      lastIndex = index;
      lastWrite = now;
    }
    return now - lastWrite < BUSY_NANOS ? restNanos : 0;
  }
}
