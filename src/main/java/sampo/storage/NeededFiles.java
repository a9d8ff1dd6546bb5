package sampo.storage;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Objects;
import org.iq80.leveldb.impl.Filename;
import org.jspecify.annotations.Nullable;

/// The files without which a database would not open again, or would lack rows. LevelDB keeps its
/// files open, so it does not notice that another program removes, shortens or replaces them.
///
/// A file counts as lost only if the file system says so. Any other failure is an [IOException]
/// that is no [CorruptFile]. Thread-safe.
final class NeededFiles {

  /// The tables of one check, so that it takes about a millisecond also in a large database.
  private static final int TABLES_PER_CHECK = 256;

  /// A file as it was seen.
  ///
  /// @param key identifies it in its file system; null on Windows, which has no such key
  /// @param size it is never shorter, in bytes
  private record Seen(Path path, @Nullable Object key, long size) {

    /// @return null if there is no such file
    static @Nullable Seen at(Path path) throws IOException {
      try {
        var attributes = Files.readAttributes(path, BasicFileAttributes.class);
        return new Seen(path, attributes.fileKey(), attributes.size());
      } catch (NoSuchFileException _) {
        return null;
      }
    }

    static Seen required(Path path) throws IOException {
      Seen seen = at(path);
      if (seen == null) {
        throw CorruptFile.missing(path);
      }
      return seen;
    }

    boolean continues(Seen earlier) {
      return Objects.equals(key, earlier.key) && size >= earlier.size;
    }
  }

  private final Path directory;
  private final Manifest manifest = new Manifest();
  private final Seen manifestFile;
  private Seen log;

  /// The bytes of the rows that were written since [#log] was found to be the newest one.
  private long logBytes;

  /// The number of the table at which the next check begins.
  private long nextTable;

  /// @param directory that of a database which is closed, or has just been opened
  NeededFiles(Path directory) throws IOException {
    this.directory = directory;
    this.manifestFile = Seen.required(DatabaseFiles.currentManifest(directory));
    var _ = manifest.read(manifestFile.path());
    this.log = Seen.required(directory.resolve(Filename.logFileName(manifest.oldestLog())));
  }

  /// The log that was written last, as far as [#hasLog] has seen.
  synchronized Path log() {
    return log.path();
  }

  /// Counts a write that has ended.
  synchronized void noteWritten(long bytes) {
    logBytes += bytes;
  }

  /// Whether the log that takes the next write is in its place. It takes one system call, unless
  /// LevelDB has begun another log, and is making a table of this one.
  synchronized boolean hasLog() throws IOException {
    Seen now = Seen.at(log.path());
    if (now != null && now.continues(log) && now.size() >= logBytes) {
      log = now;
      return true;
    }
    var files = DatabaseFiles.in(OpenedDirectory.require(directory));
    long known = DatabaseFiles.numberOf(log.path());
    long last = files.lastOfOpening(manifestFile.path(), known);
    var newest = files.logs().subMap(known, false, last, true).lastEntry();
    Seen next = newest == null ? null : Seen.at(newest.getValue());
    if (next != null) {
      log = next;
      // A write that is running may still go to the previous log.
      logBytes = Long.MIN_VALUE;
    }
    return next != null;
  }

  /// As [#hasLog], for the thread that writes, before a write.
  synchronized boolean hasLogToWrite() throws IOException {
    boolean exists = hasLog();
    logBytes = Math.max(0, logBytes);
    return exists;
  }

  /// Checks `CURRENT`, the manifest, and the next of the tables.
  ///
  /// @throws CorruptFile if one of them is lost
  synchronized void check() throws IOException {
    Path path = OpenedDirectory.require(manifestFile.path());
    if (!DatabaseFiles.currentManifest(directory).equals(path)) {
      throw new CorruptFile(directory.resolve(DatabaseFiles.CURRENT), "names an old manifest");
    }
    if (!Seen.required(path).continues(new Seen(path, manifestFile.key(), manifest.bytes()))) {
      throw new CorruptFile(path, "was shortened or replaced");
    }
    var _ = manifest.read(path);
    var tables = manifest.tables().tailMap(nextTable).values().stream();
    var some = tables.limit(TABLES_PER_CHECK).toList();
    nextTable = some.size() < TABLES_PER_CHECK ? 0 : some.getLast().file().getNumber();
    for (Manifest.Table table : some) {
      try {
        var _ = table.requireFile(directory);
      } catch (CorruptFile lost) {
        // A compaction deletes a table only after its record is in the manifest.
        var _ = manifest.read(path);
        if (manifest.tables().containsKey(table.file().getNumber())) {
          throw lost;
        }
      }
    }
  }

  /// LevelDB's number of the last changed row of a closed database with one log.
  synchronized long lastSequence() throws IOException {
    try (FileChannel file = FileChannel.open(log.path())) {
      return Math.max(manifest.lastSequence(), new LogFile(file).lastSequence());
    }
  }

  /// Writes the lost log of a closed database again, durably.
  ///
  /// @param held the log, opened before it was lost
  /// @throws CorruptFile if its content is gone too
  synchronized void rewriteLog(FileChannel held) throws IOException {
    if (held.size() < log.size()) {
      throw new CorruptFile(log.path(), "was shortened");
    }
    Path copy = directory.resolve(Filename.tempFileName(0));
    Files.deleteIfExists(copy);
    try (var to = FileChannel.open(copy, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
      while (held.transferTo(to.position(), log.size(), to) > 0) {}
      to.force(true);
    }
    Directories.renameDurably(copy, log.path());
    log = Seen.required(log.path());
  }
}
