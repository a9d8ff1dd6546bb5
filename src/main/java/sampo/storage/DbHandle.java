package sampo.storage;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import org.fusesource.leveldbjni.internal.JniDB;
import org.iq80.leveldb.DB;
import org.iq80.leveldb.Options;
import org.iq80.leveldb.WriteBatch;
import org.iq80.leveldb.impl.DbImpl;
import org.jspecify.annotations.Nullable;

/// A database of either library, from its opening to its closing.
record DbHandle(DB db, @Nullable ManifestGuard guard, MetadataFiles metadata) implements Closeable {

  /// Opens one database, again after each closing.
  interface Opener {
    DbHandle open() throws IOException;
  }

  /// @param growthBytes as [MetadataFiles#GROWTH_BYTES]
  static DbHandle open(LevelDb.Factory factory, Path directory, Options options, long growthBytes)
      throws IOException {
    Preflight.requireReadableLogs(directory);
    DB db = factory.open(directory.toFile(), options);
    try {
      MetadataFiles.deleteLargeOldLog(directory);
      // LevelDB has created a new log, and does not sync its entry.
      Directories.sync(directory);
      var guard = db instanceof JniDB ? ManifestGuard.of(directory) : null;
      return new DbHandle(db, guard, new MetadataFiles(directory, growthBytes));
    } catch (IOException e) {
      db.close();
      throw e;
    }
  }

  /// @throws IOException if a write to the manifest has failed
  void checkManifest() throws IOException {
    if (guard != null) {
      guard.check();
    }
  }

  /// Moves the rows of the log into a durable table, after which LevelDB deletes obsolete files.
  void flush() {
    if (db instanceof DbImpl port) {
      port.flushMemTable();
    } else {
      db.compactRange(new byte[1], new byte[1]);
    }
  }

  /// Fails if a compaction has, which the libraries report only to the next write. No other write
  /// may be running.
  void checkCompactions() throws IOException {
    checkManifest();
    try (WriteBatch empty = db.createWriteBatch()) {
      db.write(empty);
    }
  }

  @Override
  public void close() throws IOException {
    try (guard) {
      db.close();
    }
  }
}
