package sampo.storage;

import static java.nio.file.StandardOpenOption.WRITE;
import static sampo.storage.DatabaseFiles.CURRENT;
import static sampo.storage.DatabaseFiles.FIRST_MANIFEST;
import static sampo.storage.DatabaseFiles.numberOf;
import static sampo.storage.DatabaseFiles.opening;

import com.google.common.collect.Iterables;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.iq80.leveldb.Options;
import org.iq80.leveldb.impl.DbLock;
import org.iq80.leveldb.impl.FileMetaData;
import org.iq80.leveldb.impl.Filename;
import org.iq80.leveldb.impl.InternalKey;
import org.iq80.leveldb.impl.ValueType;
import org.iq80.leveldb.util.Slices;
import org.jspecify.annotations.Nullable;

/// Checks the files of a closed database before a library opens it. Both libraries take a file that
/// is missing or unreadable for one without rows.
///
/// 1. A directory without logs and tables is a new database. No library may begin any other anew.
/// 2. The tables and the log that the manifest names must exist. A last record of the manifest that
///    a power cut has torn is dropped, because the files of the state before it then exist.
/// 3. `CURRENT` says which manifest counts, because every copy overwrites that file. Only if its
///    opening was interrupted ([DbHandle]), the manifest of step 5 is still there. That one counts
///    if it has all its files and no fewer writes.
/// 4. The logs of other openings are deleted ([DatabaseFiles]), and the others are cut at their
///    first gap. So the database has all writes up to one, and no later ones.
/// 5. The database gets a new manifest, atomically, which begins the numbers of this opening. A
///    library might also misread the old one:
///    - The native library keeps all records of a manifest in memory, also those of deleted tables.
///    - LevelDB in Java records each table of a compaction as four bytes longer than it is. The
///      native library looks for the end of a table by that size.
///    - After a crash, LevelDB in Java may number its new log below a log that it has recovered. It
///      would recover that one again at the next startup, over newer rows.
///    - LevelDB in Java may begin a compaction before [GuardedDb] has control, see [#widenLevel0].
final class Preflight {

  /// The file in which the native library describes its work. Releases up to 0.5.0 correct the
  /// sizes of tables only in a database without it.
  static final String NATIVE_LOG = "LOG";

  /// The state that a library must find.
  ///
  /// @param lastSequence LevelDB's number of the last changed row
  /// @param freeNumber a number above those of all tables and logs
  record Expected(long lastSequence, long freeNumber) {

    /// @param manifest the one that the library has written as it opened the database
    /// @throws IOException if the library has skipped a log, or a part of it
    void requireIn(Manifest manifest) throws IOException {
      if (manifest.lastSequence() != lastSequence) {
        throw new IOException(
            "LevelDB has read the changes up to %d, and its files have those up to %d"
                .formatted(manifest.lastSequence(), lastSequence));
      }
    }
  }

  private final Path directory;
  private final DatabaseFiles files;
  private final Path file;
  private final Manifest manifest;

  /// The length that each log keeps.
  private final Map<Path, Long> logEnds = new LinkedHashMap<>();

  private long lastSequence;

  /// Reads the state of one manifest, and changes nothing.
  private Preflight(Path directory, DatabaseFiles files, Path file, Manifest manifest)
      throws IOException {
    this.manifest = manifest;
    this.directory = directory;
    this.files = files;
    this.file = file;
    boolean isWhole = manifest.read(file);
    boolean hasLog = files.logs().containsKey(manifest.oldestLog());
    if (isUnused()) {
      return;
    }
    if (manifest.oldestLog() == 0 || (!isWhole && !hasLog)) {
      throw new CorruptFile(
          file, "has a record that fails its checksum, or lacks one: checksum mismatch");
    }
    if (!hasLog) {
      throw CorruptFile.missing(directory.resolve(Filename.logFileName(manifest.oldestLog())));
    }
    correctSizes();
    readLogs();
  }

  /// Reads the state of a database, and changes nothing.
  ///
  /// @return null if no database has been created there
  /// @throws CorruptFile if a file is corrupt or missing
  static @Nullable Preflight inspect(Path directory) throws IOException {
    var files = DatabaseFiles.in(directory);
    if (files.hasLostCurrent()) {
      throw CorruptFile.missing(directory.resolve(CURRENT));
    }
    return files.hasCurrent() ? choose(directory, files) : null;
  }

  /// LevelDB's number of the last changed row.
  long lastSequence() {
    return lastSequence;
  }

  /// The logs of the manifest's opening whose rows are not in the tables, oldest first.
  Set<Path> logs() {
    return logEnds.keySet();
  }

  /// Prepares a database for one of the libraries, or creates it.
  ///
  /// @param options say whether a database may be created; afterwards, that none may
  /// @throws CorruptFile if a file is corrupt or missing
  static Expected run(Path directory, Options options, boolean isForJava) throws IOException {
    var lock = new DbLock(directory.resolve(Filename.lockFileName()).toFile());
    try {
      Preflight state = inspect(directory);
      if (state == null && !options.createIfMissing()) {
        throw CorruptFile.missing(directory.resolve(CURRENT));
      }
      options.createIfMissing(false);
      if (state != null) {
        return state.prepare(isForJava);
      }
      long number = DatabaseFiles.in(directory).newOpening(0);
      new Manifest().makeCurrent(directory, number);
      return new Expected(0, number);
    } finally {
      lock.release();
    }
  }

  /// Explains that a library has failed to open what [#run] has prepared. After a look-up or a
  /// listing that fails it calls files missing or corrupt, so those verdicts are not passed on.
  static IOException despiteWholeFiles(Exception failure) {
    IoFailure verdict = IoFailure.of(failure);
    return verdict == IoFailure.DAMAGED || verdict == IoFailure.OTHER
        ? new IOException(
            "LevelDB cannot read files that are whole, so the disk may have failed (%s)"
                .formatted(IoFailure.text(failure)))
        : new IOException(failure);
  }

  /// The state with the most writes, and of these the oldest. Only the manifest of step 5 names the
  /// log of an earlier opening. Any other old one may be of a copy whose opening has the same
  /// number.
  private static Preflight choose(Path directory, DatabaseFiles files) throws IOException {
    Preflight best = null;
    var faults = new ArrayList<CorruptFile>();
    List<Path> own = files.ownManifests(directory);
    for (Path file : own) {
      try {
        var state = read(directory, files, file);
        long log = state.manifest.oldestLog();
        boolean counts =
            file.equals(own.getLast()) || log == 0 || opening(log) < opening(numberOf(file));
        best = counts && (best == null || state.lastSequence > best.lastSequence) ? state : best;
      } catch (CorruptFile fault) {
        faults.add(fault);
      }
    }
    if (best == null) {
      throw faults.getLast();
    }
    return best;
  }

  /// Without the files of the state before a repetition, the manifest counts as the libraries read
  /// it.
  private static Preflight read(Path directory, DatabaseFiles files, Path file) throws IOException {
    var strict = Manifest.upToARepetition();
    try {
      return new Preflight(directory, files, file, strict);
    } catch (CorruptFile fault) {
      if (!strict.hasRepetition()) {
        throw fault;
      }
      return new Preflight(directory, files, file, new Manifest());
    }
  }

  /// Whether the creation of the database was interrupted. A power cut may have emptied the first
  /// manifest of an earlier release then, which is not synced.
  private boolean isUnused() throws IOException {
    if (manifest.oldestLog() != 0
        || (manifest.nextNumber() == 0 && !file.endsWith(FIRST_MANIFEST))) {
      return false;
    }
    for (Path log : files.logs().values()) {
      try (FileChannel channel = FileChannel.open(log)) {
        if (new LogFile(channel).length() > 0) {
          return false;
        }
      }
    }
    return files.tables().isEmpty();
  }

  private void correctSizes() throws IOException {
    for (Manifest.Table table : List.copyOf(manifest.tables().values())) {
      manifest.resize(table, Math.min(table.requireFile(directory), table.file().getFileSize()));
    }
  }

  /// Each write has the number that follows those of the write before. The manifest may have a
  /// number from the middle of the logs.
  private void readLogs() throws IOException {
    long last = -1;
    long oldest = manifest.oldestLog();
    for (Path log :
        files.logs().subMap(oldest, true, files.lastOfOpening(file, oldest), true).values()) {
      try (FileChannel channel = FileChannel.open(log)) {
        LogFile.Writes writes = new LogFile(channel).writes();
        boolean follows =
            last < 0 ? writes.first() <= manifest.lastSequence() + 1 : writes.first() == last + 1;
        logEnds.put(log, follows ? writes.end() : 0);
        last = follows && writes.end() > 0 ? writes.last() : last;
      }
    }
    lastSequence = Math.max(last, manifest.lastSequence());
  }

  private Expected prepare(boolean isForJava) throws IOException {
    for (Path log : files.logs().tailMap(manifest.oldestLog()).values()) {
      Long end = logEnds.get(log);
      if (end == null) {
        Files.delete(log);
      } else if (Files.size(log) > end) {
        try (FileChannel channel = FileChannel.open(log, WRITE)) {
          channel.truncate(end);
        }
      }
    }
    if (isForJava) {
      Files.deleteIfExists(directory.resolve(NATIVE_LOG));
      widenLevel0();
    }
    long number = files.newOpening(manifest.nextNumber());
    manifest.makeCurrent(directory, number);
    // Each opening that fails would otherwise leave its manifests and its table.
    files.tables().keySet().removeAll(manifest.tables().keySet());
    for (Path old : Iterables.concat(files.manifests().values(), files.tables().values())) {
      Files.deleteIfExists(old);
    }
    return new Expected(lastSequence, number);
  }

  /// Records for the tables of level 0 that they may have any key. They then overlap all tables, so
  /// that the first compaction of that level takes all of them, as [GuardedVersions] does later.
  private void widenLevel0() {
    byte[] highest = new byte[Long.BYTES];
    Arrays.fill(highest, (byte) -1);
    var first = new InternalKey(Slices.EMPTY_SLICE, 0, ValueType.VALUE);
    var last = new InternalKey(Slices.wrappedBuffer(highest), 0, ValueType.VALUE);
    for (Manifest.Table table : List.copyOf(manifest.tables().values())) {
      FileMetaData file = table.file();
      if (table.level() == 0) {
        InternalKey from =
            file.getSmallest().getUserKey().length() > 0 ? first : file.getSmallest();
        boolean isBelow = file.getLargest().getUserKey().compareTo(last.getUserKey()) < 0;
        InternalKey to = isBelow ? last : file.getLargest();
        manifest.put(0, new FileMetaData(file.getNumber(), file.getFileSize(), from, to));
      }
    }
  }
}
