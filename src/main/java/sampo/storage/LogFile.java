package sampo.storage;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.util.function.Consumer;

/// The records of a file in LevelDB's log format ([LogBlock]): a `*.log` or a `MANIFEST-*`.
///
/// LevelDB's own readers skip what they cannot read. This one stops there, because a copy with a
/// gap must never pass for a whole one. A file that is being written ends with zeros.
final class LogFile {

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
  private final LogBlock block = new LogBlock();

  /// @param file stays open
  LogFile(FileChannel file) {
    this.file = file;
  }

  /// Reads the records from a position on, up to the first one that is incomplete or corrupt.
  ///
  /// @param from 0, or a result of this method
  /// @return the position after the last whole record
  long read(long from, Consumer<byte[]> records) throws IOException {
    var record = new ByteArrayOutputStream();
    long end = from;
    for (long start = from - from % LogBlock.BYTES; load(start); start += LogBlock.BYTES) {
      int at = (int) Math.max(0, from - start);
      for (; at <= LogBlock.BYTES - LogBlock.HEADER_BYTES; at = block.after(at)) {
        if (!block.isFragment(at)) {
          return end;
        }
        block.copyPayload(at, record);
        if (block.endsRecord(at)) {
          records.accept(record.toByteArray());
          record.reset();
          end = start + block.after(at);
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
    for (long start = length - length % LogBlock.BYTES; start >= 0; start -= LogBlock.BYTES) {
      for (int at = 0; load(start) && block.isFragment(at); at = block.after(at)) {
        if (block.beginsRecord(at)) {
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
    int at = (int) (end % LogBlock.BYTES);
    boolean fits = at <= LogBlock.BYTES - LogBlock.HEADER_BYTES;
    var _ = load(end - at + (fits ? 0 : LogBlock.BYTES));
    int header = fits ? at : 0;
    return block.isZero(header, header + LogBlock.HEADER_BYTES);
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
    long rest = LogBlock.BYTES - end % LogBlock.BYTES;
    long from = rest < LogBlock.HEADER_BYTES ? end + rest : end;
    for (long start = from - from % LogBlock.BYTES; load(start); start += LogBlock.BYTES) {
      for (int at = (int) Math.max(0, from + 1 - start); block.hasHeader(at); at++) {
        if (block.beginsRecord(at) && block.isFragment(at)) {
          return true;
        }
      }
    }
    return false;
  }

  /// The length without the zeros after the last fragment. It reads only the end of the file.
  long length() throws IOException {
    long size = file.size();
    for (long start = size - size % LogBlock.BYTES; start >= 0; start -= LogBlock.BYTES) {
      int used = load(start) ? block.size() : 0;
      while (used > 0 && block.isZero(used - 1, used)) {
        used--;
      }
      // The last fragment may itself end with zeros.
      int at = 0;
      while (at < used && block.hasHeader(at)) {
        at = block.after(at);
      }
      if (used > 0) {
        return start + Math.max(at, used);
      }
    }
    return 0;
  }

  /// @return false at the end of the file
  private boolean load(long start) throws IOException {
    return block.load(file, start);
  }
}
