package sampo.storage;

import org.iq80.leveldb.CompressionType;
import org.iq80.leveldb.Options;

/// The options with which LevelDB is opened, both the native and the Java implementation. Nothing
/// is compressed, so that LevelDB in Java can read the files where the native library cannot be
/// loaded.
final class DbOptions {

  /// The default number of open tables, which is that of LevelDB.
  static final int OPEN_TABLES = 990;

  /// The minimum number of open tables that LevelDB accepts.
  static final int MIN_OPEN_TABLES = 64;

  /// The number of files that LevelDB keeps open beside its tables.
  private static final int OTHER_FILES = 10;

  private static final int WRITE_BUFFER_BYTES = 16 << 20;

  private DbOptions() {}

  /// @param openTables the maximum number of open tables, each of which is mapped into memory
  /// @throws BackendException if the number is below the minimum
  static Options of(int openTables) {
    if (openTables < MIN_OPEN_TABLES) {
      throw new BackendException(
          "%d open tables are too few for LevelDB: at least %d (sampo.store.open-tables)"
              .formatted(openTables, MIN_OPEN_TABLES));
    }
    return new Options()
        .createIfMissing(true)
        .paranoidChecks(false)
        .compressionType(CompressionType.NONE)
        .maxOpenFiles(openTables + OTHER_FILES)
        .writeBufferSize(WRITE_BUFFER_BYTES);
  }

  /// The maximum number of open tables that some options allow.
  static int openTables(Options options) {
    return options.maxOpenFiles() - OTHER_FILES;
  }

  /// The options for a volume of a [RecordLog]. All its rows fit into the memory of LevelDB, so
  /// that it writes no tables while the volume grows.
  static Options ofVolume(long volumeBytes) {
    return of(MIN_OPEN_TABLES).writeBufferSize(Math.toIntExact(2 * volumeBytes));
  }

  /// Sets an option that a library takes only from a system property, once. The property is set
  /// just for that moment, because the JVM may be an application's.
  ///
  /// @param initialization makes the library read the property
  static void giveByProperty(String property, String value, Runnable initialization) {
    String before = System.setProperty(property, value);
    try {
      initialization.run();
    } finally {
      if (before == null) {
        System.clearProperty(property);
      } else {
        System.setProperty(property, before);
      }
    }
  }
}
