package sampo.raft.journal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.zip.CRC32C;

/// Checks the write-ahead logs of LevelDB before LevelDB opens them. LevelDB silently drops a
/// record with a wrong checksum, and the rest of its block.
///
/// One kind of damage is harmless: a power failure during the last write leaves a torn record at
/// the end of the log, of which some parts are still zero. This write was never confirmed to the
/// Raft actor. All other damage affects confirmed writes, and the member must not start.
///
/// LevelDB's `doc/log_format.md` describes the format: blocks of 32 KiB, with fragments of records
/// that have a header of checksum, length and type. The file may have zeros after its last record.
public final class JournalFiles {

  private static final int BLOCK = 32 * 1024;
  private static final int HEADER = 7;
  private static final int SECTOR = 512;
  private static final int CRC_MASK_DELTA = 0xa282ead8;

  /// The types of fragments: a whole record, or its first, middle (3) or last part.
  private static final int FULL = 1;

  private static final int FIRST = 2;
  private static final int LAST = 4;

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
      for (long offset = 0; offset < channel.size(); offset += BLOCK) {
        var block = ByteBuffer.allocate(BLOCK).order(ByteOrder.LITTLE_ENDIAN);
        while (block.hasRemaining() && channel.read(block, offset + block.position()) > 0) {}
        scan.block(offset, block.flip());
      }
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
    private ByteBuffer block = ByteBuffer.allocate(0);

    void block(long offset, ByteBuffer next) {
      block = next;
      int at = 0;
      while (at >= 0 && at + HEADER <= block.limit()) {
        if (isWhole(at)) {
          if (kind != Kind.WHOLE && (type(at) == FULL || type(at) == FIRST)) {
            // A write begins only when the one before is durable, so the damaged one was confirmed.
            kind = Kind.CORRUPT;
          }
          at += HEADER + length(at);
        } else {
          if (kind == Kind.WHOLE) {
            kind = kindOf(at);
            damagedAt = offset + at;
          }
          at = nextWhole(at + 1);
        }
      }
    }

    private Kind kindOf(int at) {
      if (block.getInt(at) == 0 && length(at) == 0 && type(at) == 0) {
        return Kind.UNWRITTEN;
      }
      if (hasOneWrongBitInHeader(at)) {
        return Kind.CORRUPT;
      }
      if (length(at) == 0 && type(at) == 0) {
        return Kind.TORN;
      }
      int end = at + HEADER + length(at);
      if (end > block.limit()) {
        return block.limit() < BLOCK ? Kind.TORN : Kind.CORRUPT;
      }
      return hasZeroSector(at, end) || isZero(Math.max(at, end - Long.BYTES), end)
          ? Kind.TORN
          : Kind.CORRUPT;
    }

    private boolean hasZeroSector(int from, int end) {
      int at = from;
      while (at < end) {
        int sectorEnd = Math.min(end, (at / SECTOR + 1) * SECTOR);
        if (isZero(at, sectorEnd)) {
          return true;
        }
        at = sectorEnd;
      }
      return false;
    }

    private boolean isZero(int from, int end) {
      for (int i = from; i < end; i++) {
        if (block.get(i) != 0) {
          return false;
        }
      }
      return true;
    }

    private boolean hasOneWrongBitInHeader(int at) {
      for (int bit = 0; bit < HEADER * Byte.SIZE; bit++) {
        int place = at + bit / Byte.SIZE;
        byte original = block.get(place);
        block.put(place, (byte) (original ^ 1 << bit % Byte.SIZE));
        boolean whole = isWhole(at);
        block.put(place, original);
        if (whole) {
          return true;
        }
      }
      return false;
    }

    private int nextWhole(int from) {
      for (int at = from; at + HEADER <= block.limit(); at++) {
        if (isWhole(at)) {
          return at;
        }
      }
      return -1;
    }

    private boolean isWhole(int at) {
      if (type(at) < FULL || type(at) > LAST || at + HEADER + length(at) > block.limit()) {
        return false;
      }
      var crc = new CRC32C();
      crc.update(block.slice(at + HEADER - 1, 1 + length(at)));
      int value = (int) crc.getValue();
      return block.getInt(at) == Integer.rotateRight(value, 15) + CRC_MASK_DELTA;
    }

    private int length(int at) {
      return Short.toUnsignedInt(block.getShort(at + Integer.BYTES));
    }

    private int type(int at) {
      return Byte.toUnsignedInt(block.get(at + HEADER - 1));
    }
  }
}
