package sampo.raft.journal;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import sampo.storage.DiskReserve;

/// Refuses writes while the disk is nearly full.
///
/// LevelDB cannot go on after a write that found no space, and has to be opened again. So writes
/// are refused before the disk is full.
///
/// To ask the file system before each write would be slow. So the guard admits a small part of the
/// free space before it asks again, for a short time, because other programs write too.
///
/// Thread-safe.
public final class DiskGuard {

  /// At most one part in this many of the free space is admitted before the file system is asked
  /// again. The part is small because LevelDB writes each byte more than once, and other programs
  /// write too.
  private static final int PARTS = 16;

  private static final long MAX_CREDIT = 1 << 20;

  /// The time for which an answer holds, for each GiB of room. With a fixed short time, a member
  /// with few writes would ask before each of them.
  private static final long CREDIT_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  private static final int MAX_CREDIT_GIB = 100;

  private final long reserve;
  private final LongSupplier free;

  /// The bytes that may be written before the file system is asked again.
  private final AtomicLong credit = new AtomicLong();

  private final LongSupplier clock;
  private volatile long creditEnds;

  /// @param reserve the bytes that must stay free
  /// @param free returns the bytes that are free now
  /// @param clock returns the time in nanoseconds
  public DiskGuard(long reserve, LongSupplier free, LongSupplier clock) {
    this.reserve = reserve;
    this.free = free;
    this.clock = clock;
    this.creditEnds = clock.getAsLong();
  }

  /// A guard for the disk of `directory`, which must exist. What LevelDB can use of the
  /// [DiskReserve] counts as free.
  ///
  /// @param reserve the bytes that must stay free
  /// @throws UncheckedIOException if the file system of the directory cannot be read
  public static DiskGuard of(Path directory, long reserve) {
    try {
      FileStore disk = Files.getFileStore(directory);
      return new DiskGuard(
          reserve, () -> usable(disk) + DiskReserve.heldForLevelDb(), System::nanoTime);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static long usable(FileStore disk) {
    try {
      return disk.getUsableSpace();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Whether `bytes` more may be written. If so, they count as written.
  public boolean admits(long bytes) {
    long now = clock.getAsLong();
    if (credit.addAndGet(-bytes) >= 0 && now - creditEnds < 0) {
      return true;
    }
    long room = free.getAsLong() - reserve;
    creditEnds = now + CREDIT_NANOS * Math.clamp(room >> 30, 1, MAX_CREDIT_GIB);
    if (room < bytes) {
      return false;
    }
    credit.set(Math.min(room / PARTS, MAX_CREDIT));
    return true;
  }
}
