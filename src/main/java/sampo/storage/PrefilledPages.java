package sampo.storage;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;

/// Prepares the pages into which the native LevelDB is about to copy much data.
///
/// LevelDB writes through memory maps. Linux then creates, maps and later unmaps each page of 4 KiB
/// separately, which is half of the CPU time of a large write. A `write` creates pages in larger
/// units. So when LevelDB lengthens a file ([AllocatedFiles]), the new range is written with the
/// zeros that it has anyway.
///
/// Invariants:
/// - Only bytes beyond the previous end of the file are written, and a failure is ignored: the
///   content of a file never depends on this class.
/// - Zeros that a sync finds are written to the disk. So only ranges that LevelDB overwrites before
///   its next sync are prepared: those of tables, and those of a log during a large write.
final class PrefilledPages {

  /// The size from which a write is large. It is also the size of a unit of pages, all of which a
  /// later small write has to sync.
  static final int UNIT_BYTES = 64 << 10;

  /// The maximum by which LevelDB lengthens a file.
  static final long MAX_STEP_BYTES = 1 << 20;

  /// The length after the last step of a table of 2 MiB. Most of that step is cut off again.
  static final long FULL_TABLE_BYTES = 3008 << 10;

  private static final int SEEK_END = 2;

  /// The offset up to which the write of this thread fills its log; null without a large write.
  private static final ThreadLocal<Long> LOG_END = new ThreadLocal<>();

  private PrefilledPages() {}

  /// Runs a large write.
  ///
  /// @param logEnd the offset up to which the log is written before its next sync
  static void during(long logEnd, Runnable write) {
    LOG_END.set(logEnd);
    try {
      write.run();
    } finally {
      LOG_END.remove();
    }
  }

  /// The length of a file before it is changed; negative if it is unknown. Only the lower 32 bits
  /// are returned, which for a file of 2 GiB and more is too little for [#prepare] to act.
  static int lengthOf(int descriptor) {
    return Calls.LSEEK.call(descriptor, 0, SEEK_END);
  }

  /// Prepares the new range of a file whose length has changed, if that pays.
  static void prepare(int descriptor, long before, long length) {
    if (before < 0 || length <= before || length - before > MAX_STEP_BYTES) {
      return;
    }
    Long logEnd = LOG_END.get();
    if (logEnd != null) {
      fill(descriptor, before, Math.min(length, logEnd));
    } else if (length != FULL_TABLE_BYTES && isTable(descriptor)) {
      fill(descriptor, before, length);
    }
  }

  private static boolean isTable(int descriptor) {
    try {
      Path link = Path.of("/proc/self/fd", Integer.toString(descriptor));
      return Files.readSymbolicLink(link).toString().endsWith(".sst");
    } catch (IOException unknown) {
      return false;
    }
  }

  private static void fill(int descriptor, long from, long to) {
    for (long at = from; at + UNIT_BYTES <= to; at += UNIT_BYTES) {
      var _ = Calls.PWRITE.call(descriptor, Calls.ZEROS.address(), UNIT_BYTES, at);
    }
  }

  /// The functions that only the native library on Linux needs. LevelDB in Java never loads this
  /// class.
  private static final class Calls {
    /// `off_t lseek(int descriptor, off_t offset, int whence)`.
    static final CFunction LSEEK = CFunction.of("lseek");

    /// `ssize_t pwrite(int descriptor, void* bytes, size_t count, off_t offset)`.
    static final CFunction PWRITE = CFunction.of("pwrite");

    static final MemorySegment ZEROS = Arena.global().allocate(UNIT_BYTES);

    private Calls() {}
  }
}
