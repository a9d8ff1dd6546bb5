package sampo.storage;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A number of records that a [RecordLog] has had on the disk. Records that are lost at the end of
/// a log leave no gap, so only a file outside of it can tell of them.
///
/// - The number is written after each synced append, and is itself synced only at the end. So it is
///   exact unless the machine has crashed, and is never too high.
/// - It counts only for the log with the same random id, which changes at each opening. A log that
///   replaces a lost one has another id, or none if an earlier release has made it.
/// - Each volume that an opening writes has a *mark*, an empty file with that id as its name.
///   Earlier releases write no marks, and keep the id. Its mark has a byte, and is never deleted,
///   so that a copy from before an upgrade can be put back.
/// - Without the files nothing is known, and nothing is lost.
///
/// Each number has 8 bytes, big-endian, and each file but a mark ends with a `RowChecksum`:
///
/// - `journal/id`: the id. It is synced.
/// - `journal-end`: the id, and the number of the last synced record.
/// - `journal/N/ID.opening`: a mark, with the id in 16 hexadecimal digits.
/// - `journal/N/previous`: the number of the volume before, and the id with which that became full.
final class LogEnd {

  private static final byte[] NO_KEY = {};

  private static final String MARK = ".opening";
  private static final String PREVIOUS = "previous";

  private final Path directory;
  private final Path path;
  private final long known;

  /// 0 if it is unknown.
  private volatile long id;

  /// Null before [#begin]. Not a channel, which an interrupt would close.
  private @Nullable RandomAccessFile file;

  /// Reads the number, and changes nothing.
  ///
  /// @param directory that of the log. The file is beside it
  LogEnd(Path directory) throws IOException {
    this.directory = directory;
    this.path = directory.resolveSibling(directory.getFileName() + "-end");
    ByteBuffer own = read(directory.resolve("id"));
    this.id = own.remaining() == Long.BYTES ? own.getLong() : 0;
    ByteBuffer end = read(path);
    this.known = end.remaining() == 2 * Long.BYTES && end.getLong() == id ? end.getLong() : 0;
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

  private static Path markOf(Path volume, long opening) {
    return volume.resolve(HexFormat.of().toHexDigits(opening) + MARK);
  }

  private static List<Path> marks(Path volume) throws IOException {
    return Directories.list(volume).stream()
        .filter(file -> file.getFileName().toString().matches("\\p{XDigit}{16}" + MARK))
        .toList();
  }

  /// Whether nothing shows that a volume is from another opening than the last one.
  boolean mayBeNewest(Path volume) throws IOException {
    return id == 0 || mayBeOf(volume, id);
  }

  /// A volume has no marks if an earlier release has written it, or a copy has left out empty
  /// files.
  private static boolean mayBeOf(Path volume, long opening) throws IOException {
    List<Path> marks = marks(volume);
    return marks.isEmpty() || marks.contains(markOf(volume, opening));
  }

  /// Marks a new volume, and names the mark of the one before it in a file that every copy
  /// overwrites. The caller makes the mark durable before the first record.
  void link(Path full, Path next) throws IOException {
    Files.write(markOf(next, id), NO_KEY);
    Files.write(
        next.resolve(PREVIOUS),
        RowChecksum.seal(
            NO_KEY,
            ByteBuffer.allocate(2 * Long.BYTES).putLong(numberOf(full)).putLong(id).array()));
  }

  /// Whether nothing shows that a volume is another one than that which was full before `next`.
  static boolean mayPrecede(Path volume, Path next) throws IOException {
    ByteBuffer named = read(next.resolve(PREVIOUS));
    return named.remaining() != 2 * Long.BYTES
        || (named.getLong() == numberOf(volume) && mayBeOf(volume, named.getLong()));
  }

  private static long numberOf(Path volume) {
    return Long.parseLong(volume.getFileName().toString());
  }

  /// Begins an opening. The newest volume has the mark of the id at each moment.
  ///
  /// @param last the number of its last record, which is on the disk
  synchronized void begin(Path newest, long last) throws IOException {
    // Without marks a volume counts for each id, and with the new mark alone it would not.
    List<Path> earlier = marks(newest);
    if (id != 0 && !earlier.contains(markOf(newest, id))) {
      Files.write(markOf(newest, id), new byte[1]);
    }
    id = new SecureRandom().nextLong() | 1;
    Files.write(markOf(newest, id), NO_KEY);
    Directories.sync(newest);
    try (var idFile = new RandomAccessFile(directory.resolve("id").toFile(), "rw")) {
      idFile.write(RowChecksum.seal(NO_KEY, ByteBuffer.allocate(Long.BYTES).putLong(id).array()));
      idFile.setLength(idFile.getFilePointer());
    }
    Directories.sync(directory.resolve("id"));
    Directories.sync(directory);
    // A copy that was made of hard links would share the file.
    Files.deleteIfExists(path);
    file = new RandomAccessFile(path.toFile(), "rw");
    write(last);
    for (Path mark : earlier) {
      if (Files.size(mark) == 0) {
        Files.delete(mark);
      }
    }
  }

  /// The number when the file was opened; 0 if it is unknown.
  long known() {
    return known;
  }

  /// @param last the number of a record that is on the disk
  synchronized void write(long last) throws IOException {
    byte[] content = ByteBuffer.allocate(2 * Long.BYTES).putLong(id).putLong(last).array();
    Objects.requireNonNull(file).seek(0);
    file.write(RowChecksum.seal(NO_KEY, content));
  }

  /// Writes the file again if another program has removed or changed it.
  synchronized void renew(long last) throws IOException {
    if (file != null && file.getFD().valid() && read(path).remaining() == 0) {
      var again = new RandomAccessFile(OpenedDirectory.require(path).toFile(), "rw");
      file.close();
      file = again;
      file.setLength(0);
      write(last);
    }
  }

  synchronized void close() throws IOException {
    try (var open = file) {
      if (open != null && open.getFD().valid()) {
        open.getFD().sync();
      }
    }
  }
}
