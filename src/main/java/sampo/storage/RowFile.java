package sampo.storage;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LongSummaryStatistics;
import java.util.function.BiConsumer;
import java.util.zip.CRC32C;
import org.iq80.leveldb.impl.Filename;
import org.iq80.leveldb.impl.InternalKey;
import org.iq80.leveldb.impl.InternalKeyComparator;
import org.iq80.leveldb.impl.InternalUserComparator;
import org.iq80.leveldb.impl.ValueType;
import org.iq80.leveldb.table.BytewiseComparator;
import org.iq80.leveldb.util.Slice;
import org.iq80.leveldb.util.SliceInput;
import org.iq80.leveldb.util.Slices;
import org.jspecify.annotations.Nullable;

/// A file of LevelDB with rows, as far as its checksums are right.
///
/// LevelDB gives each put and each deletion the next sequence number. A log has all numbers between
/// its first and its last, and so has the table that a flush makes of it. A compaction mixes them.
sealed interface RowFile {

  Path path();

  /// The lowest sequence number; above [#last] without rows.
  long first();

  /// The highest sequence number; 0 without rows.
  long last();

  /// The sum of the checksums of its changes with the sequence numbers `from` to `to`. A log and
  /// its flush have the same sum. It reads the file again.
  long checksum(long from, long to) throws IOException;

  default String name() {
    return path().getFileName().toString();
  }

  default long number() {
    return Filename.parseFileName(path().toFile()).getFileNumber();
  }

  /// A table that is complete and intact.
  record Table(
      Path path,
      long bytes,
      long first,
      long last,
      long rows,
      InternalKey smallest,
      InternalKey largest)
      implements RowFile {

    /// Whether it has every change from its first to its last.
    boolean isContiguous() {
      return rows == last - first + 1;
    }

    @Override
    public long checksum(long from, long to) throws IOException {
      var sum = new Checksum(from, to);
      scanTable(path, sum::add);
      return sum.value;
    }
  }

  /// The records of a log up to the first one that is incomplete or corrupt.
  ///
  /// @param bytes the length of these records
  /// @param unreadableBytes the length of the rest, without the zeros at its end
  record Log(Path path, long bytes, long unreadableBytes, long first, long last)
      implements RowFile {

    @Override
    public long checksum(long from, long to) throws IOException {
      var sum = new Checksum(from, to);
      try (FileChannel file = FileChannel.open(path)) {
        var _ = new LogFile(file).read(0, write -> scanWrite(write, sum::add));
      }
      return sum.value;
    }
  }

  /// A sum, because a log has its changes by their numbers, and a table by their keys.
  final class Checksum {
    private final long from;
    private final long to;
    private long value;

    private Checksum(long from, long to) {
      this.from = from;
      this.to = to;
    }

    private void add(InternalKey key, Slice row) {
      if (from <= key.getSequenceNumber() && key.getSequenceNumber() <= to) {
        var crc = new CRC32C();
        crc.update(key.encode().toByteBuffer());
        crc.update(row.toByteBuffer());
        value += LogFile.masked(crc);
      }
    }
  }

  static boolean isTable(String name) {
    return name.endsWith(".sst");
  }

  /// @return null for a table that is incomplete or corrupt, and for a file of another kind
  static @Nullable RowFile read(Path path) throws IOException {
    if (path.toString().endsWith(".log")) {
      return readLog(path);
    }
    return isTable(path.toString()) && LevelDbCheck.isIntactTable(path) ? readTable(path) : null;
  }

  private static Log readLog(Path path) throws IOException {
    try (FileChannel file = FileChannel.open(path)) {
      var log = new LogFile(file);
      LogFile.Writes writes = log.writes();
      long unreadable = log.length() - writes.end();
      return writes.hasRows()
          ? new Log(path, writes.end(), unreadable, writes.first(), writes.last())
          : new Log(path, writes.end(), unreadable, Long.MAX_VALUE, 0);
    }
  }

  /// Reads a record of a log. The value of a deletion is empty, as in a table.
  private static void scanWrite(byte[] record, BiConsumer<InternalKey, Slice> changes) {
    SliceInput in = Slices.wrappedBuffer(record).input();
    long number = in.readLong();
    for (int left = in.readInt(); left > 0; left--) {
      var type = ValueType.getValueTypeByPersistentId(in.readByte());
      var key = new InternalKey(Slices.readLengthPrefixedBytes(in), number++, type);
      boolean isPut = type == ValueType.VALUE;
      changes.accept(key, isPut ? Slices.readLengthPrefixedBytes(in) : Slices.EMPTY_SLICE);
    }
  }

  private static @Nullable Table readTable(Path path) throws IOException {
    var numbers = new LongSummaryStatistics();
    var bounds = new InternalKey[2];
    scanTable(
        path,
        (key, _) -> {
          bounds[0] = numbers.getCount() == 0 ? key : bounds[0];
          bounds[1] = key;
          numbers.accept(key.getSequenceNumber());
        });
    if (numbers.getCount() == 0) {
      return null;
    }
    return new Table(
        path,
        Files.size(path),
        numbers.getMin(),
        numbers.getMax(),
        numbers.getCount(),
        copyOf(bounds[0]),
        copyOf(bounds[1]));
  }

  private static void scanTable(Path path, BiConsumer<InternalKey, Slice> changes)
      throws IOException {
    var order = new InternalUserComparator(new InternalKeyComparator(new BytewiseComparator()));
    TableFile table = TableFile.open(path.toFile(), order);
    try {
      table
          .iterator()
          .forEachRemaining(row -> changes.accept(new InternalKey(row.getKey()), row.getValue()));
    } finally {
      table.close();
    }
  }

  /// A key may refer to the whole block from which it was read.
  private static InternalKey copyOf(InternalKey key) {
    return new InternalKey(key.encode());
  }
}
