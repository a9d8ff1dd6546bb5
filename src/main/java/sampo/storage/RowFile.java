package sampo.storage;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LongSummaryStatistics;
import org.iq80.leveldb.impl.InternalKey;
import org.iq80.leveldb.impl.InternalKeyComparator;
import org.iq80.leveldb.impl.InternalUserComparator;
import org.iq80.leveldb.table.BytewiseComparator;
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

  default String name() {
    return path().getFileName().toString();
  }

  default long number() {
    return DatabaseFiles.numberOf(path());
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
  }

  /// The records of a log up to the first one that is incomplete or corrupt.
  ///
  /// @param bytes the length of these records
  /// @param unreadableBytes the length of the rest, without the zeros at its end
  /// @param hasHole whether a corrupt record is followed by an intact one
  record Log(Path path, long bytes, long unreadableBytes, boolean hasHole, long first, long last)
      implements RowFile {}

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
      boolean hasHole = log.hasRecordAfterCorruption(writes.end());
      return writes.hasRows()
          ? new Log(path, writes.end(), unreadable, hasHole, writes.first(), writes.last())
          : new Log(path, writes.end(), unreadable, hasHole, Long.MAX_VALUE, 0);
    }
  }

  private static @Nullable Table readTable(Path path) throws IOException {
    var numbers = new LongSummaryStatistics();
    var bounds = new InternalKey[2];
    var order = new InternalUserComparator(new InternalKeyComparator(new BytewiseComparator()));
    TableFile table = TableFile.open(path.toFile(), order);
    try {
      for (var rows = table.iterator(); rows.hasNext(); ) {
        bounds[1] = new InternalKey(rows.next().getKey());
        bounds[0] = numbers.getCount() == 0 ? bounds[1] : bounds[0];
        numbers.accept(bounds[1].getSequenceNumber());
      }
    } finally {
      table.close();
    }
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

  /// A key may refer to the whole block from which it was read.
  private static InternalKey copyOf(InternalKey key) {
    return new InternalKey(key.encode());
  }
}
