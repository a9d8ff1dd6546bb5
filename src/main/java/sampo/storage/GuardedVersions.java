package sampo.storage;

import java.io.File;
import java.io.IOException;
import java.io.SyncFailedException;
import java.io.UncheckedIOException;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;
import org.iq80.leveldb.impl.Compaction;
import org.iq80.leveldb.impl.FileMetaData;
import org.iq80.leveldb.impl.Filename;
import org.iq80.leveldb.impl.InternalKey;
import org.iq80.leveldb.impl.InternalKeyComparator;
import org.iq80.leveldb.impl.LogWriter;
import org.iq80.leveldb.impl.TableCache;
import org.iq80.leveldb.impl.VersionEdit;
import org.iq80.leveldb.impl.VersionSet;
import org.jspecify.annotations.Nullable;

/// The choice of compactions and the manifest of LevelDB in Java, with the invariants of LevelDB
/// that the port does not keep:
///
/// - A newer row is never at a deeper level than an older row of its key. Otherwise reads find the
///   older one, and a deletion is dropped before the row that it deletes. The tables of level 0
///   overlap, and the port misjudges which ones do. So all new rows go to that level, and it is
///   compacted only as a whole.
/// - The manifest names a table only when it is complete, and durable with its directory entry.
/// - A log is replaced only by a table with its rows. The port takes a table for empty if it cannot
///   look up its size.
/// - After a failed write to the manifest, no file is deleted and nothing more is written to it,
///   because the record may be on the disk or not.
///
/// The library holds its lock during each call.
final class GuardedVersions extends VersionSet {

  private static final Field MANIFEST = PortFields.of(VersionSet.class, "descriptorLog");

  private final Path directory;
  private final BooleanSupplier flushesRows;
  private @Nullable IOException failure;
  private long requestedCompactions;

  /// @param flushesRows whether the log that is being replaced has rows
  GuardedVersions(
      File directory, TableCache tables, InternalKeyComparator order, BooleanSupplier flushesRows)
      throws IOException {
    super(directory, tables, order);
    this.directory = directory.toPath();
    this.flushesRows = flushesRows;
  }

  /// The number of compactions of a range that have begun.
  long requestedCompactions() {
    return requestedCompactions;
  }

  @Override
  public @Nullable Compaction compactRange(int level, InternalKey begin, InternalKey end) {
    requestedCompactions++;
    return withWholeLevel0(super.compactRange(level, begin, end));
  }

  @Override
  public @Nullable Compaction pickCompaction() {
    return withWholeLevel0(super.pickCompaction());
  }

  private @Nullable Compaction withWholeLevel0(@Nullable Compaction chosen) {
    if (chosen == null || chosen.getLevel() != 0) {
      return chosen;
    }
    var tables = getCurrent().getFiles(0);
    var order = getInternalKeyComparator();
    return super.compactRange(
        0,
        tables.stream().map(FileMetaData::getSmallest).min(order).orElseThrow(),
        tables.stream().map(FileMetaData::getLargest).max(order).orElseThrow());
  }

  /// Fails with an unchecked exception. After an `IOException` the library would delete the new
  /// tables and continue.
  @Override
  public void logAndApply(VersionEdit edit) {
    if (failure == null) {
      try {
        OpenedDirectory.require(directory);
        requireDurableTables(edit);
        super.logAndApply(edit.getLogNumber() == null ? edit : atLevel0(edit));
        PortFields.requireWhole((LogWriter) PortFields.get(MANIFEST, this));
        return;
      } catch (SyncFailedException _) {
        failure = unsyncedCurrent(directory);
      } catch (IOException e) {
        failure = e;
      }
    }
    throw new UncheckedIOException(failure);
  }

  /// Replaces a [SyncFailedException], which names neither the file nor the error of the operating
  /// system. The library gets one only for the file that names a new manifest. It is not kept as
  /// the cause, because the operator is shown the innermost text.
  static IOException unsyncedCurrent(Path directory) {
    return new IOException(
        "LevelDB has failed to sync the file CURRENT of %s, so the disk may be full or have failed"
            .formatted(directory));
  }

  private void requireDurableTables(VersionEdit edit) throws IOException {
    if (edit.getLogNumber() != null && edit.getNewFiles().isEmpty() && flushesRows.getAsBoolean()) {
      throw new IOException("LevelDB has failed to look up a new table in " + directory);
    }
    for (FileMetaData table : edit.getNewFiles().values()) {
      Path file = directory.resolve(Filename.tableFileName(table.getNumber()));
      boolean isMoved = edit.getDeletedFiles().containsValue(table.getNumber());
      if (!isMoved && !LevelDbCheck.hasIntactBlocks(file)) {
        throw new IOException(
            file
                + " is incomplete: the disk may have been full, or another program has changed the"
                + " file");
      }
    }
    Directories.sync(directory);
  }

  /// @param flush replaces a log by a table
  private static VersionEdit atLevel0(VersionEdit flush) {
    var edit = new VersionEdit();
    edit.setLogNumber(flush.getLogNumber());
    edit.setPreviousLogNumber(0);
    flush.getNewFiles().values().forEach(table -> edit.addFile(0, table));
    return edit;
  }
}
