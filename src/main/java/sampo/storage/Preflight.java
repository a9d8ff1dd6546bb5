package sampo.storage;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.iq80.leveldb.impl.DbLock;
import org.iq80.leveldb.impl.FileMetaData;
import org.iq80.leveldb.impl.Filename;
import org.iq80.leveldb.impl.InternalKey;
import org.iq80.leveldb.impl.LogConstants;
import org.iq80.leveldb.impl.ValueType;
import org.iq80.leveldb.util.Slices;

/// Checks the files of a closed database, and gives it a new manifest where a library would misread
/// the old one. No row changes, and the new manifest replaces the old one atomically.
///
/// - A power cut may tear the last record of the manifest, which both libraries call corrupt. The
///   record is dropped only if all files of the state before it exist, so that no row is lost.
/// - A power cut may leave a new database with an empty manifest. It has no rows, and begins anew.
/// - The native library keeps all records of a manifest in memory, also those of deleted tables.
/// - LevelDB in Java records each table of a compaction as four bytes longer than it is. The native
///   library looks for the end of a table by that size.
/// - After a crash, LevelDB in Java may number its new log below a log that it has recovered. It
///   would recover that one again at the next startup, over newer rows.
/// - LevelDB in Java may begin a compaction before [GuardedDb] has control, see [#widenLevel0].
final class Preflight {

  /// Only the native library writes this file. A database that has it has the real sizes.
  private static final String NATIVE_LOG = "LOG";

  private static final String CURRENT = "CURRENT";
  private static final String FIRST_MANIFEST = "MANIFEST-000001";
  private static final int EXCESS_BYTES = 4;

  private final Path directory;
  private final Manifest manifest = new Manifest();

  private Preflight(Path directory) {
    this.directory = directory;
  }

  /// Reads all logs once. Both libraries skip a log that they cannot read, and then delete it.
  static void requireReadableLogs(Path directory) throws IOException {
    for (Path log : files(directory, "*.log")) {
      try (InputStream in = Files.newInputStream(log)) {
        in.transferTo(OutputStream.nullOutputStream());
      } catch (NoSuchFileException _) {
        // Another process uses the database, which its lock will show.
      }
    }
  }

  /// Whether the native library was the last to use a database, or there is none yet.
  static boolean isOfNativeLibrary(Path directory) {
    return Files.exists(directory.resolve(NATIVE_LOG))
        || Files.notExists(directory.resolve(CURRENT));
  }

  /// Prepares a database for the native library.
  ///
  /// @return whether anything has changed
  /// @throws CorruptFile if the manifest is corrupt, or names a file that is missing
  static boolean forNativeLibrary(Path directory) throws IOException {
    return run(directory, false);
  }

  /// Prepares a database for LevelDB in Java.
  ///
  /// @throws CorruptFile if the manifest is corrupt, or names a file that is missing
  static void forJava(Path directory) throws IOException {
    var _ = run(directory, true);
  }

  private static boolean run(Path directory, boolean isForJava) throws IOException {
    if (Files.notExists(directory.resolve(CURRENT))) {
      return false;
    }
    var lock = new DbLock(directory.resolve(Filename.lockFileName()).toFile());
    try {
      return new Preflight(directory).prepare(isForJava);
    } finally {
      lock.release();
    }
  }

  private boolean prepare(boolean isForJava) throws IOException {
    Path file = currentManifest();
    boolean isWhole = manifest.read(file);
    if (manifest.nextNumber() == 0 && file.endsWith(FIRST_MANIFEST) && hasNoRows()) {
      for (Path unused : files(directory, "*.log")) {
        Files.delete(unused);
      }
      Files.delete(directory.resolve(CURRENT));
      return true;
    }
    Path oldestLog = directory.resolve(Filename.logFileName(manifest.oldestLog()));
    if (manifest.nextNumber() == 0 || (!isWhole && Files.notExists(oldestLog))) {
      throw new CorruptFile(file, "has a record that fails its checksum, or lacks one");
    }
    boolean hadExcess = correctSizes();
    if (isForJava) {
      Files.deleteIfExists(directory.resolve(NATIVE_LOG));
      cutTornHeaders();
      widenLevel0();
    } else if (isWhole && !hadExcess && !MetadataFiles.hasLargeManifest(directory)) {
      return false;
    }
    replaceManifest();
    return true;
  }

  private Path currentManifest() throws IOException {
    Path current = directory.resolve(CURRENT);
    var name = new String(Files.readAllBytes(current), StandardCharsets.US_ASCII);
    if (!name.matches("MANIFEST-\\d+\n") || Files.notExists(directory.resolve(name.strip()))) {
      throw new CorruptFile(current, "names no manifest that exists");
    }
    return directory.resolve(name.strip());
  }

  private boolean hasNoRows() throws IOException {
    for (Path log : files(directory, "*.log")) {
      try (FileChannel file = FileChannel.open(log)) {
        if (new LogFile(file).length() > 0) {
          return false;
        }
      }
    }
    return files(directory, "*.sst").isEmpty();
  }

  /// Any other difference than the four bytes is corruption, which must stay visible.
  ///
  /// @return whether a size was wrong
  private boolean correctSizes() throws IOException {
    boolean corrected = false;
    for (Manifest.Table table : List.copyOf(manifest.tables().values())) {
      Path file = directory.resolve(Filename.tableFileName(table.file().getNumber()));
      try {
        long size = Files.size(file);
        if (size + EXCESS_BYTES == table.file().getFileSize()) {
          manifest.resize(table.file().getNumber(), size);
          corrected = true;
        }
      } catch (NoSuchFileException _) {
        throw new CorruptFile(file, "is missing");
      }
    }
    return corrected;
  }

  /// LevelDB in Java fails at a log whose last block is shorter than the header of a record.
  private void cutTornHeaders() throws IOException {
    for (Path log : files(directory, "*.log")) {
      long size = Files.size(log);
      long rest = size % LogConstants.BLOCK_SIZE;
      if (rest > 0 && rest < LogConstants.HEADER_SIZE) {
        try (FileChannel file = FileChannel.open(log, StandardOpenOption.WRITE)) {
          file.truncate(size - rest);
        }
      }
    }
  }

  /// Records for the tables of level 0 that they may have any key. They then overlap all tables, so
  /// that the first compaction of that level takes all of them, as [GuardedVersions] does later.
  private void widenLevel0() {
    byte[] highest = new byte[Long.BYTES];
    Arrays.fill(highest, (byte) -1);
    var first = new InternalKey(Slices.EMPTY_SLICE, 0, ValueType.VALUE);
    var last = new InternalKey(Slices.wrappedBuffer(highest), 0, ValueType.VALUE);
    for (var entry : manifest.tables().entrySet()) {
      FileMetaData file = entry.getValue().file();
      if (entry.getValue().level() == 0) {
        InternalKey from =
            file.getSmallest().getUserKey().length() > 0 ? first : file.getSmallest();
        boolean isBelow = file.getLargest().getUserKey().compareTo(last.getUserKey()) < 0;
        InternalKey to = isBelow ? last : file.getLargest();
        entry.setValue(
            new Manifest.Table(0, new FileMetaData(entry.getKey(), file.getFileSize(), from, to)));
      }
    }
  }

  private void replaceManifest() throws IOException {
    long number = manifest.nextNumber();
    for (Path file : files(directory, "{[0-9]*.log,[0-9]*.sst,MANIFEST-[0-9]*}")) {
      number = Math.max(number, Filename.parseFileName(file.toFile()).getFileNumber() + 1);
    }
    String name = Filename.descriptorFileName(number);
    manifest.write(directory.resolve(name), number);
    Path current = Files.writeString(directory.resolve(Filename.tempFileName(number)), name + "\n");
    Directories.sync(current);
    Directories.sync(directory);
    Files.move(current, directory.resolve(CURRENT), StandardCopyOption.ATOMIC_MOVE);
    Directories.sync(directory);
  }

  private static List<Path> files(Path directory, String glob) throws IOException {
    var found = new ArrayList<Path>();
    try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, glob)) {
      files.forEach(found::add);
    }
    return found;
  }
}
