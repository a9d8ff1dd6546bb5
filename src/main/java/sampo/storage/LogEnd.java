package sampo.storage;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.concurrent.ThreadLocalRandom;

/// A number of records that a [RecordLog] has had on the disk. Records that are lost at the end of
/// a log leave no gap, so only a file outside of it can tell of them.
///
/// - The number is written after each synced append, and is itself synced only at the end. So it is
///   exact unless the machine has crashed, and is never too high.
/// - It counts only for the log with the same random id. A log that replaces a lost one has another
///   id, or none if an earlier release has made it.
/// - Without the file nothing is known, and nothing is lost.
final class LogEnd {

  private static final byte[] NO_KEY = {};

  private final Path path;
  private final long id;
  private final long known;

  /// Not a channel, which an interrupt would close.
  private RandomAccessFile file;

  /// Reads the number.
  ///
  /// @param directory that of the log. The file is beside it
  LogEnd(Path directory) throws IOException {
    this.path = directory.resolveSibling(directory.getFileName() + "-end");
    Path idFile = directory.resolve("id");
    ByteBuffer own = read(idFile);
    this.id = own.remaining() == Long.BYTES ? own.getLong() : create(idFile);
    ByteBuffer end = read(path);
    this.known = end.remaining() == 2 * Long.BYTES && end.getLong() == id ? end.getLong() : 0;
    this.file = new RandomAccessFile(path.toFile(), "rw");
  }

  /// Empty if the file is missing or corrupt.
  private static ByteBuffer read(Path file) throws IOException {
    try {
      byte[] content = RowChecksum.open(NO_KEY, Files.readAllBytes(file));
      return ByteBuffer.wrap(content == null ? NO_KEY : content);
    } catch (NoSuchFileException _) {
      return ByteBuffer.allocate(0);
    }
  }

  private static long create(Path idFile) throws IOException {
    long id = ThreadLocalRandom.current().nextLong();
    byte[] content = ByteBuffer.allocate(Long.BYTES).putLong(id).array();
    Files.write(idFile, RowChecksum.seal(NO_KEY, content));
    Directories.sync(idFile);
    return id;
  }

  /// The number when the file was opened; 0 if it is unknown.
  long known() {
    return known;
  }

  /// @param last the number of a record that is on the disk
  synchronized void write(long last) throws IOException {
    byte[] content = ByteBuffer.allocate(2 * Long.BYTES).putLong(id).putLong(last).array();
    file.seek(0);
    file.write(RowChecksum.seal(NO_KEY, content));
  }

  /// Writes the file again if another program has removed or changed it.
  synchronized void renew(long last) throws IOException {
    if (file.getFD().valid() && read(path).remaining() == 0) {
      var again = new RandomAccessFile(path.toFile(), "rw");
      file.close();
      file = again;
      file.setLength(0);
      write(last);
    }
  }

  synchronized void close() throws IOException {
    try (var open = file) {
      if (open.getFD().valid()) {
        open.getFD().sync();
      }
    }
  }
}
