package sampo.storage;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.fusesource.leveldbjni.JniDBFactory;
import org.iq80.leveldb.DB;
import org.iq80.leveldb.Options;

/// Opens a database with the native library of LevelDB (JNI). It is faster than [JavaLevelDb] and
/// is used on Linux and macOS, on x86 and ARM64.
public final class NativeLevelDb {

  private NativeLevelDb() {}

  /// Opens or creates the database in `directory`.
  ///
  /// @throws BackendException if it is in use by another process, damaged or not a directory
  public static Backend open(Path directory) {
    return open(directory, DbOptions.OPEN_TABLES);
  }

  /// As [#open(Path)].
  ///
  /// @param openTables the maximum number of open tables, each of which is mapped into memory
  public static Backend open(Path directory, int openTables) {
    return LevelDb.open(
        NativeLevelDb::openFiles, directory, DbOptions.of(openTables), DB::compactRange);
  }

  static DB openFiles(File directory, Options options) throws IOException {
    Path files = directory.toPath();
    var expected = Preflight.run(files, options, false);
    DB db = openChecked(directory, options);
    try {
      expected.requireIn(Manifest.current(files));
      requireNoIgnoredFailure(files.resolve(Preflight.NATIVE_LOG));
      return db;
    } catch (IOException | RuntimeException failed) {
      db.close();
      throw failed;
    }
  }

  private static DB openChecked(File directory, Options options) throws IOException {
    try {
      return JniDBFactory.factory.open(directory, options);
    } catch (IOException failed) {
      throw Preflight.despiteWholeFiles(failed);
    }
  }

  /// Linux reports a failed sync only once, and the library only writes that down.
  private static void requireNoIgnoredFailure(Path log) throws IOException {
    if (Directories.exists(log)) {
      Optional<String> ignored = IoFailure.ignoredIn(Files.readString(log, ISO_8859_1));
      if (ignored.isPresent()) {
        throw new IOException(ignored.get());
      }
    }
  }

  /// Opens or creates the database of a volume of a [RecordLog].
  ///
  /// @param volumeBytes the approximate size to which it grows
  public static Backend openVolume(Path directory, long volumeBytes) {
    return LevelDb.open(
        NativeLevelDb::openFiles, directory, DbOptions.ofVolume(volumeBytes), DB::compactRange);
  }
}
