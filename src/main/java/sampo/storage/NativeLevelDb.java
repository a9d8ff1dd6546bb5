package sampo.storage;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import org.fusesource.leveldbjni.JniDBFactory;
import org.iq80.leveldb.DB;
import org.iq80.leveldb.Options;

/// Opens a database with the native library of LevelDB (JNI). It is faster than [JavaLevelDb] and
/// is available for Linux and macOS on x86 and ARM64, and for Windows on x86.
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
    if (MetadataFiles.hasLargeManifest(files) && !ManifestGuard.isOpen(files)) {
      var _ = Preflight.forNativeLibrary(files);
    } else if (!Preflight.isOfNativeLibrary(files)) {
      var _ = prepares(files);
    }
    try {
      return JniDBFactory.factory.open(directory, options);
    } catch (IOException failed) {
      // The check takes time, and its lock would release one that this process holds.
      IoFailure verdict = IoFailure.of(failed);
      boolean isPrepared =
          verdict == IoFailure.DAMAGED
              ? prepares(files)
              : verdict == IoFailure.OTHER && Preflight.forNativeLibrary(files);
      if (!isPrepared) {
        throw failed;
      }
      return JniDBFactory.factory.open(directory, options);
    }
  }

  /// Whether [Preflight] changes anything. Corruption is left to the library to report.
  private static boolean prepares(Path files) throws IOException {
    try {
      return Preflight.forNativeLibrary(files);
    } catch (CorruptFile _) {
      return false;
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
