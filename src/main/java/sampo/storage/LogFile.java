package sampo.storage;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/// A file in LevelDB's log format (`doc/log_format.md` of LevelDB): a `*.log` or a `MANIFEST-*`.
///
/// LevelDB's own readers skip what they cannot read. This one stops there, because a copy with a
/// gap must never pass for a whole one. A file that is being written ends with zeros.
final class LogFile {

  private static final int BLOCK_BYTES = 32 << 10;

  /// A fragment of a record begins with its checksum (4 bytes), its length (2) and its type (1).
  private static final int HEADER_BYTES = 7;

  private static final int LENGTH = 4;
  private static final int TYPE = 6;
  private static final byte FULL = 1;
  private static final byte FIRST = 2;
  private static final byte LAST = 4;

  /// The writes of a log up to its first gap. LevelDB numbers all rows that it changes, and a
  /// record begins with the number of its first row (8 bytes) and the count of its rows (4).
  ///
  /// @param first the number of the first row
  /// @param last the number of the last row
  /// @param end the position after the last write; 0 if there is none
  record Writes(long first, long last, long end) {

    /// The native library also logs a write without changes.
    boolean hasRows() {
      return end > 0 && last >= first;
    }
  }

  private final FileChannel file;
  private final ByteBuffer block = ByteBuffer.allocate(BLOCK_BYTES).order(ByteOrder.LITTLE_ENDIAN);

  /// @param file stays open
  LogFile(FileChannel file) {
    this.file = file;
  }

  /// A checksum as LevelDB stores it.
  static int masked(CRC32C crc) {
    return Integer.rotateRight((int) crc.getValue(), 15) + 0xa282ead8;
  }

  /// Reads the records from a position on, up to the first one that is incomplete or corrupt.
  ///
  /// @param from 0, or a result of this method
  /// @return the position after the last whole record
  long read(long from, Consumer<byte[]> records) throws IOException {
    var record = new ByteArrayOutputStream();
    long end = from;
    for (long start = from - from % BLOCK_BYTES; load(start); start += BLOCK_BYTES) {
      int at = (int) Math.max(0, from - start);
      for (; at <= BLOCK_BYTES - HEADER_BYTES; at = after(at)) {
        if (!isFragment(at)) {
          return end;
        }
        record.write(block.array(), at + HEADER_BYTES, after(at) - at - HEADER_BYTES);
        if (block.get(at + TYPE) == FULL || block.get(at + TYPE) == LAST) {
          records.accept(record.toByteArray());
          record.reset();
          end = start + after(at);
        }
      }
    }
    return end;
  }

  /// Reads a `*.log`.
  Writes writes() throws IOException {
    return writes(0);
  }

  private Writes writes(long from) throws IOException {
    long[] numbers = {-1, -1};
    long end =
        read(
            from,
            record -> {
              var header = ByteBuffer.wrap(record).order(ByteOrder.LITTLE_ENDIAN);
              numbers[0] = numbers[0] < 0 ? header.getLong(0) : numbers[0];
              numbers[1] = header.getLong(0) + header.getInt(Long.BYTES) - 1;
            });
    return new Writes(numbers[0], numbers[1], end);
  }

  /// The number of the last row of a `*.log`; -1 if its last record is not whole, or it has none.
  /// It reads only the end of the file.
  long lastSequence() throws IOException {
    long length = length();
    for (long start = length - length % BLOCK_BYTES; start >= 0; start -= BLOCK_BYTES) {
      for (int at = 0; load(start) && isFragment(at); at = after(at)) {
        if (block.get(at + TYPE) == FULL || block.get(at + TYPE) == FIRST) {
          return writes(start + at).last();
        }
      }
    }
    return -1;
  }

  /// Whether no fragment was begun after a position. It reads only one block.
  ///
  /// @param end a result of [#read]
  boolean endsAt(long end) throws IOException {
    int at = (int) (end % BLOCK_BYTES);
    boolean fits = at <= BLOCK_BYTES - HEADER_BYTES;
    var _ = load(end - at + (fits ? 0 : BLOCK_BYTES));
    int header = fits ? at : 0;
    for (int i = header; i < Math.min(header + HEADER_BYTES, block.limit()); i++) {
      if (block.get(i) != 0) {
        return false;
      }
    }
    return true;
  }

  /// Whether a record that is not whole is followed by the beginning of another one. Zeros in the
  /// place of the first one do not count: a copy that overtakes the writer leaves them.
  ///
  /// @param end a result of [#read]
  boolean hasRecordAfterCorruption(long end) throws IOException {
    if (endsAt(end)) {
      return false;
    }
    // The first fragment of the corrupt record, which may be intact, begins here.
    long rest = BLOCK_BYTES - end % BLOCK_BYTES;
    long from = rest < HEADER_BYTES ? end + rest : end;
    for (long start = from - from % BLOCK_BYTES; load(start); start += BLOCK_BYTES) {
      for (int at = (int) Math.max(0, from + 1 - start); at + HEADER_BYTES <= block.limit(); at++) {
        byte type = block.get(at + TYPE);
        if ((type == FULL || type == FIRST) && isFragment(at)) {
          return true;
        }
      }
    }
    return false;
  }

  /// The length without the zeros after the last fragment. It reads only the end of the file.
  long length() throws IOException {
    long size = file.size();
    for (long start = size - size % BLOCK_BYTES; start >= 0; start -= BLOCK_BYTES) {
      int used = load(start) ? block.limit() : 0;
      while (used > 0 && block.get(used - 1) == 0) {
        used--;
      }
      // The last fragment may itself end with zeros.
      int at = 0;
      while (at < used && at + HEADER_BYTES <= block.limit()) {
        at = after(at);
      }
      if (used > 0) {
        return start + Math.max(at, used);
      }
    }
    return 0;
  }

  private int after(int fragment) {
    return fragment + HEADER_BYTES + Short.toUnsignedInt(block.getShort(fragment + LENGTH));
  }

  private boolean isFragment(int at) {
    if (at + HEADER_BYTES > block.limit() || after(at) > block.limit()) {
      return false;
    }
    var crc = new CRC32C();
    crc.update(block.array(), at + TYPE, after(at) - at - TYPE);
    return masked(crc) == block.getInt(at);
  }

  /// @return false at the end of the file
  private boolean load(long start) throws IOException {
    block.clear();
    while (block.hasRemaining() && file.read(block, start + block.position()) >= 0) {}
    return block.flip().hasRemaining();
  }
}
