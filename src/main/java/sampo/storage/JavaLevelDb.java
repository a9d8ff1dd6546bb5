package sampo.storage;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import org.iq80.leveldb.DB;
import org.iq80.leveldb.Options;
import org.iq80.leveldb.impl.DbConstants;
import org.iq80.leveldb.impl.DbImpl;
import org.iq80.leveldb.impl.Iq80DBFactory;
import org.iq80.leveldb.util.Slices;
import org.slf4j.LoggerFactory;

/// Opens a database with the Java implementation of LevelDB, for platforms without the native
/// library. It is slower. Each implementation opens the files of the other ([Preflight]).
public final class JavaLevelDb {

  static {
    // Writes through memory maps fail with an `Error` on a full disk.
    DbOptions.giveByProperty("leveldb.mmap", "false", Iq80DBFactory::new);
    if (Iq80DBFactory.USE_MMAP) {
      LoggerFactory.getLogger("sampo.node")
          .warn(
              "this JVM has used LevelDB in Java with memory maps before the member, so a full disk"
                  + " can end it with an Error: start it with -Dleveldb.mmap=false");
    }
  }

  private JavaLevelDb() {}

  /// Opens or creates the database in `directory`.
  ///
  /// @throws BackendException if it is in use by another process, damaged or not a directory
  public static Backend open(Path directory) {
    return open(directory, DbOptions.OPEN_TABLES);
  }

  /// As [#open(Path)].
  ///
  /// @param openTables the maximum number of open tables, each of which needs a descriptor
  public static Backend open(Path directory, int openTables) {
    return LevelDb.open(
        JavaLevelDb::openFiles, directory, DbOptions.of(openTables), JavaLevelDb::compact);
  }

  static DB openFiles(File directory, Options options) throws IOException {
    return GuardedDb.open(directory, options, Preflight.run(directory.toPath(), options, true));
  }

  /// Opens or creates the database of a volume of a [RecordLog].
  ///
  /// @param volumeBytes the approximate size to which it grows
  public static Backend openVolume(Path directory, long volumeBytes) {
    return LevelDb.open(
        JavaLevelDb::openFiles, directory, DbOptions.ofVolume(volumeBytes), JavaLevelDb::compact);
  }

  /// Compacts a range level by level, as the native library does. The Java implementation has no
  /// method for it.
  static void compact(DB db, byte[] from, byte[] to) {
    var levels = (DbImpl) db;
    levels.flushMemTable();
    for (int level = 0; level < DbConstants.NUM_LEVELS - 1; level++) {
      levels.compactRange(level, Slices.wrappedBuffer(from), Slices.wrappedBuffer(to));
    }
  }
}
