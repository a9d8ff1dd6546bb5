package sampo.storage;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import org.iq80.leveldb.impl.DbLock;
import org.iq80.leveldb.impl.FileChannelLogWriter;
import org.iq80.leveldb.impl.FileMetaData;
import org.iq80.leveldb.impl.Filename;
import org.iq80.leveldb.impl.InternalKeyComparator;
import org.iq80.leveldb.impl.InternalUserComparator;
import org.iq80.leveldb.impl.TableCache;
import org.iq80.leveldb.impl.VersionEdit;
import org.iq80.leveldb.impl.VersionSet;
import org.iq80.leveldb.table.BytewiseComparator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Makes a database of LevelDB in Java readable for the native library.
///
/// LevelDB in Java records each table of a compaction as four bytes longer than it is. The native
/// library looks for the end of a table by that size, and would report the table as corrupt. So the
/// database first gets a new manifest with the real sizes, which replaces the old one atomically.
///
/// Only the native library writes the file `LOG`. A database that has it needs no check.
final class TableSizes {

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.node");

  private static final String NATIVE_LOG = "LOG";
  private static final int EXCESS_BYTES = 4;

  private TableSizes() {}

  /// Notes that LevelDB in Java is about to use a database.
  static void distrust(File directory) throws IOException {
    Files.deleteIfExists(directory.toPath().resolve(NATIVE_LOG));
  }

  /// Corrects the sizes, if necessary, before the native library opens a database.
  static void correct(File directory) throws IOException {
    if (new File(directory, NATIVE_LOG).exists()
        || !new File(directory, Filename.currentFileName()).exists()) {
      return;
    }
    var lock = new DbLock(new File(directory, Filename.lockFileName()));
    try {
      var order = new InternalKeyComparator(new BytewiseComparator());
      var unused = new TableCache(directory, 0, new InternalUserComparator(order), false);
      var versions = new VersionSet(directory, unused, order);
      if (isRead(versions) && hasExcess(directory, versions)) {
        replaceManifest(directory, versions);
      }
    } finally {
      lock.release();
    }
  }

  private static boolean isRead(VersionSet versions) {
    try {
      versions.recover();
      return true;
    } catch (IOException | RuntimeException unreadable) {
      LOGGER.debug("the native library is left to report this manifest", unreadable);
      return false;
    }
  }

  private static boolean hasExcess(File directory, VersionSet versions) {
    return versions.getCurrent().getFiles().values().stream()
        .anyMatch(table -> realSize(directory, table) != table.getFileSize());
  }

  /// Any other difference is corruption, which must stay visible.
  private static long realSize(File directory, FileMetaData table) {
    long size = new File(directory, Filename.tableFileName(table.getNumber())).length();
    return size + EXCESS_BYTES == table.getFileSize() ? size : table.getFileSize();
  }

  private static void replaceManifest(File directory, VersionSet versions) throws IOException {
    long number = versions.getNextFileNumber();
    var all = new VersionEdit();
    all.setComparatorName(versions.getInternalKeyComparator().name());
    all.setLogNumber(versions.getLogNumber());
    all.setPreviousLogNumber(versions.getPrevLogNumber());
    all.setLastSequenceNumber(versions.getLastSequence());
    all.setNextFileNumber(number + 1);
    for (var entry : versions.getCurrent().getFiles().entries()) {
      FileMetaData table = entry.getValue();
      long size = realSize(directory, table);
      all.addFile(entry.getKey(), table.getNumber(), size, table.getSmallest(), table.getLargest());
    }
    var manifest = new File(directory, Filename.descriptorFileName(number));
    var writer = new FileChannelLogWriter(manifest, number);
    try {
      writer.addRecord(all.encode(), true);
    } finally {
      writer.close();
    }
    Directories.sync(directory.toPath());
    if (!Filename.setCurrentFile(directory, number)) {
      throw new IOException("cannot name the new manifest in " + directory);
    }
    Directories.sync(directory.toPath());
  }
}
