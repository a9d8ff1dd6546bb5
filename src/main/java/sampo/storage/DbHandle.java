package sampo.storage;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import org.iq80.leveldb.DB;
import org.iq80.leveldb.Options;
import org.iq80.leveldb.WriteBatch;
import org.iq80.leveldb.impl.DbImpl;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A database of either library, from its opening to its closing.
///
/// An opening makes a table of the log, and begins a new manifest. The libraries ignore several
/// failures in these steps, so they may delete no file before their work is verified and durable.
/// After a failure or a crash, [Preflight] finds the state before the opening.
record DbHandle(DB db, ManifestGuard guard, MetadataFiles metadata, NeededFiles files)
    implements Closeable {

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.node");

  /// Opens one database, again after each closing.
  interface Opener {
    DbHandle open() throws IOException;
  }

  /// @param options afterwards they do not allow to create the database
  /// @param growthBytes as [MetadataFiles#GROWTH_BYTES]
  static DbHandle open(LevelDb.Factory factory, Path directory, Options options, long growthBytes)
      throws IOException {
    var guard = ManifestGuard.beforeOpening(directory);
    try {
      DB db = factory.open(directory.toFile(), options);
      try {
        return of(db, guard, directory, growthBytes);
      } catch (IOException | RuntimeException failed) {
        db.close();
        throw failed;
      }
    } catch (IOException | RuntimeException failed) {
      guard.close();
      throw failed;
    }
  }

  /// Takes a database that has just been opened, and was not written to.
  private static DbHandle of(DB db, ManifestGuard guard, Path directory, long growthBytes)
      throws IOException {
    var listed = DatabaseFiles.in(directory);
    Path current = DatabaseFiles.currentManifest(directory);
    var manifest = new Manifest();
    var _ = manifest.read(current);
    guard.begin(current);
    deleteReplaced(listed, current, manifest);
    MetadataFiles.deleteLargeOldLog(directory);
    Directories.sync(directory);
    var metadata = new MetadataFiles(directory, growthBytes);
    return new DbHandle(db, guard, metadata, new NeededFiles(directory));
  }

  /// A compaction may be running. Its new tables have higher numbers than the log.
  private static void deleteReplaced(DatabaseFiles files, Path current, Manifest manifest)
      throws IOException {
    var replaced = new ArrayList<>(files.manifests().values());
    replaced.remove(current);
    replaced.addAll(files.logs().headMap(manifest.oldestLog()).values());
    files.tables().keySet().removeAll(manifest.tables().keySet());
    replaced.addAll(files.tables().headMap(manifest.oldestLog()).values());
    for (Path file : replaced) {
      Files.deleteIfExists(file);
    }
  }

  /// Makes sure that the next write goes to a log that is in the directory. If another program has
  /// deleted or emptied the log, its rows are only in memory, and are saved as a table. No write
  /// may be running.
  ///
  /// @throws CorruptFile if the rows cannot be saved, or other files are lost too
  void requireLog() throws IOException {
    if (files.hasLogToWrite()) {
      return;
    }
    Path lost = files.log();
    files.check();
    flush();
    if (!files.hasLogToWrite()) {
      throw new CorruptFile(lost, "was deleted or changed, and its rows could not be saved");
    }
    checkCompactions();
    warnOfSavedLog(lost);
  }

  static void warnOfSavedLog(Path log) {
    OpenedDirectory.noteSavedLog(log);
    LOGGER.warn(
        "another program has deleted or changed {}. It is a data file, and was saved again in"
            + " time. Exclude the data directory from every cleanup: a stopped member would lose"
            + " these data",
        log);
  }

  /// @throws IOException if a write to the manifest has failed
  void checkManifest() throws IOException {
    guard.check();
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
