package sampo.raft.journal;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import sampo.storage.LogBlock;

/// Checks the write-ahead logs of LevelDB before LevelDB opens them. LevelDB silently drops a
/// record with a wrong checksum, and the rest of its block.
///
/// One kind of damage is harmless: a power failure during the last write leaves a torn record at
/// the end of the log, of which some parts are still zero. This write was never confirmed to the
/// Raft actor. All other damage affects confirmed writes, and the member must not start.
public final class JournalFiles {

  private static final int SECTOR = 512;

  private JournalFiles() {}

  /// Checks the logs of a database.
  ///
  /// @param logs oldest first
  /// @throws JournalDamaged if a log has damage that a power failure does not explain
  public static void check(List<Path> logs) throws IOException {
    for (Path log : logs) {
      check(log, log.equals(logs.getLast()));
    }
  }

  private static void check(Path log, boolean newest) throws IOException {
    try (FileChannel channel = FileChannel.open(log, StandardOpenOption.READ)) {
      var scan = new Scan();
      scan.read(channel);
      boolean harmless =
          switch (scan.kind) {
            case WHOLE, UNWRITTEN -> true;
            case TORN -> newest;
            case CORRUPT -> false;
          };
      if (!harmless) {
        throw new JournalDamaged(
            "the record at byte "
                + scan.damagedAt
                + " of "
                + log.getFileName()
                + " is not what was written");
      }
    }
  }

  /// The state of a log, judged by its first fragment that cannot be read.
  private enum Kind {
    /// All fragments can be read.
    WHOLE,
    /// There are only zeros: nothing was written there.
    UNWRITTEN,
    /// Parts of the fragment are zero, as after a power failure during a write.
    TORN,
    /// Bits have changed, or another record follows.
    CORRUPT
  }

  /// Reads a log from the beginning to the end, one block at a time.
  private static final class Scan {

    private Kind kind = Kind.WHOLE;
    private long damagedAt;
    private final LogBlock block = new LogBlock();

    void read(FileChannel log) throws IOException {
      for (long start = 0; block.load(log, start); start += LogBlock.BYTES) {
        for (int at = 0; block.hasHeader(at); ) {
          at = visit(start, at);
        }
      }
    }

    /// @return the next position in the block at which a fragment may begin
    private int visit(long start, int at) {
      if (block.isFragment(at)) {
        if (kind != Kind.WHOLE && block.beginsRecord(at)) {
          // A write begins only when the one before is durable, so the damaged one was confirmed.
          kind = Kind.CORRUPT;
        }
        return block.after(at);
      }
      if (kind == Kind.WHOLE) {
        kind = kindOf(at);
        damagedAt = start + at;
      }
      return at + 1;
    }

    private Kind kindOf(int at) {
      if (block.isZero(at, at + LogBlock.HEADER_BYTES)) {
        return Kind.UNWRITTEN;
      }
      if (block.hasOneWrongBitInHeader(at)) {
        return Kind.CORRUPT;
      }
      if (block.lacksLengthAndType(at)) {
        return Kind.TORN;
      }
      int end = block.after(at);
      if (end > block.size()) {
        return block.size() < LogBlock.BYTES ? Kind.TORN : Kind.CORRUPT;
      }
      return hasZeroSector(at, end) || block.isZero(Math.max(at, end - Long.BYTES), end)
          ? Kind.TORN
          : Kind.CORRUPT;
    }

    private boolean hasZeroSector(int from, int end) {
      int at = from;
      while (at < end) {
        int sectorEnd = Math.min(end, (at / SECTOR + 1) * SECTOR);
        if (block.isZero(at, sectorEnd)) {
          return true;
        }
        at = sectorEnd;
      }
      return false;
    }
  }
}
