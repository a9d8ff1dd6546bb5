package sampo.storage;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.iq80.leveldb.impl.FileChannelLogWriter;
import org.iq80.leveldb.impl.FileMetaData;
import org.iq80.leveldb.impl.Filename;
import org.iq80.leveldb.impl.VersionEdit;
import org.iq80.leveldb.util.Slices;

/// The content of a `MANIFEST-*` of LevelDB, as far as it has been read: which files have the rows.
final class Manifest {

  /// LevelDB in Java records the tables of its compactions as this much longer than they are.
  static final int EXCESS_BYTES = 4;

  record Table(int level, FileMetaData file) {

    /// The size of the file.
    ///
    /// @throws CorruptFile if it is missing or too short
    long requireFile(Path directory) throws IOException {
      Path path = directory.resolve(Filename.tableFileName(file.getNumber()));
      try {
        long size = Files.size(path);
        if (size < file.getFileSize() && size + EXCESS_BYTES != file.getFileSize()) {
          throw new CorruptFile(path, "is corrupt: it is shorter than it was written");
        }
        return size;
      } catch (NoSuchFileException _) {
        throw CorruptFile.missing(path);
      }
    }
  }

  private final NavigableMap<Long, Table> tables = new TreeMap<>();
  private long bytes;
  private long oldestLog;
  private long lastSequence;
  private long nextNumber;
  private boolean endsAtRepetition;
  private boolean hasRepetition;

  /// A manifest that ignores its records from the first [repetition][#hasRepetition] on.
  static Manifest upToARepetition() {
    var manifest = new Manifest();
    manifest.endsAtRepetition = true;
    return manifest;
  }

  /// A manifest to which tables are then [added][#put].
  static Manifest withoutTables(long oldestLog, long lastSequence) {
    var manifest = new Manifest();
    manifest.oldestLog = oldestLog;
    manifest.lastSequence = lastSequence;
    return manifest;
  }

  /// Whether a record repeats the flush or the compaction of an earlier one. The native library
  /// does that if it has taken a record for unwritten, because it could neither sync nor read it.
  /// Both together would name the same rows twice.
  boolean hasRepetition() {
    return hasRepetition;
  }

  /// The tables by their numbers.
  NavigableMap<Long, Table> tables() {
    return tables;
  }

  /// The number of the first log whose rows are not in the tables.
  long oldestLog() {
    return oldestLog;
  }

  /// LevelDB's number of the last row that was changed before the last record.
  long lastSequence() {
    return lastSequence;
  }

  /// The length of the records that have been read.
  long bytes() {
    return bytes;
  }

  /// Reads the manifest of a database.
  static Manifest current(Path directory) throws IOException {
    var manifest = new Manifest();
    var _ = manifest.read(DatabaseFiles.currentManifest(directory));
    return manifest;
  }

  /// The first number that the manifest knows no file for; 0 if it describes no database yet.
  long nextNumber() {
    return nextNumber;
  }

  /// Reads the records that were added to a file since the last call.
  ///
  /// @return false if the file has bytes after its last whole record
  boolean read(Path path) throws IOException {
    try (FileChannel file = FileChannel.open(path)) {
      var records = new LogFile(file);
      bytes = records.read(bytes, this::apply);
      return records.length() == bytes;
    }
  }

  /// Adds a record.
  void apply(byte[] record) {
    var edit = new VersionEdit(Slices.wrappedBuffer(record));
    hasRepetition |= endsAtRepetition && repeats(edit);
    if (hasRepetition) {
      return;
    }
    edit.getDeletedFiles().values().forEach(tables::remove);
    edit.getNewFiles().forEach(this::put);
    oldestLog = Objects.requireNonNullElse(edit.getLogNumber(), oldestLog);
    lastSequence = Objects.requireNonNullElse(edit.getLastSequenceNumber(), lastSequence);
    nextNumber = Objects.requireNonNullElse(edit.getNextFileNumber(), nextNumber);
  }

  private boolean repeats(VersionEdit edit) {
    if (!edit.getDeletedFiles().isEmpty()) {
      return !tables.keySet().containsAll(edit.getDeletedFiles().values());
    }
    return !edit.getNewFiles().isEmpty()
        && oldestLog != 0
        && Objects.equals(edit.getLogNumber(), oldestLog);
  }

  /// Adds a table, or replaces the one with its number.
  void put(int level, FileMetaData file) {
    tables.put(file.getNumber(), new Table(level, file));
  }

  /// Changes the recorded size of a table, in bytes.
  void resize(Table table, long size) {
    FileMetaData old = table.file();
    put(
        table.level(),
        new FileMetaData(old.getNumber(), size, old.getSmallest(), old.getLargest()));
  }

  /// Writes the content as the new manifest of a closed database, atomically and durably.
  ///
  /// @param number the number in the name of the file; above those of all other files
  void makeCurrent(Path directory, long number) throws IOException {
    String name = Filename.descriptorFileName(number);
    write(directory.resolve(name), number);
    Path current = Files.writeString(directory.resolve(Filename.tempFileName(number)), name + "\n");
    Directories.sync(current);
    Directories.sync(directory);
    Directories.renameDurably(current, directory.resolve(DatabaseFiles.CURRENT));
  }

  /// Writes the content as a manifest of one record, durably.
  void write(Path path, long number) throws IOException {
    var edit = new VersionEdit();
    tables.values().forEach(table -> edit.addFile(table.level(), table.file()));
    edit.setComparatorName("leveldb.BytewiseComparator");
    edit.setLogNumber(oldestLog);
    edit.setPreviousLogNumber(0);
    edit.setLastSequenceNumber(lastSequence);
    edit.setNextFileNumber(number + 1);
    var writer = new FileChannelLogWriter(path.toFile(), number);
    try {
      writer.addRecord(edit.encode(), true);
      PortFields.requireWhole(writer);
    } finally {
      writer.close();
    }
  }
}
