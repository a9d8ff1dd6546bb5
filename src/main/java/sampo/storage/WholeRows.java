package sampo.storage;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.iq80.leveldb.impl.FileMetaData;
import org.iq80.leveldb.impl.Filename;
import org.iq80.leveldb.impl.VersionEdit;
import org.iq80.leveldb.util.Slices;
import org.jspecify.annotations.Nullable;
import sampo.storage.LevelDbCopy.Loss;
import sampo.storage.RowFile.Log;
import sampo.storage.RowFile.Table;

/// The newest state of a database that some files of different moments have without a hole.
///
/// 1. Only the manifest that `CURRENT` names counts, as in [Preflight], with the files that it
///    names and those of its opening ([DatabaseFiles]). Any other may be left from another
///    database.
/// 2. After each record of a manifest, its tables have exactly the rows of one moment. The last
///    record whose tables are all intact gives the beginning; without one it is the empty database.
/// 3. A log continues these rows if it begins with the next sequence number ([RowFile]). So does a
///    contiguous table that the manifest does not name yet, if a log shows that it ends with a
///    write.
final class WholeRows {

  private final Path directory;
  private final Map<Long, Table> tables = new TreeMap<>();
  private final Map<Long, Log> logs = new TreeMap<>();

  /// The range of numbers of the files that the opening of the manifest has created.
  private long firstOwn;

  private long lastOwn = Long.MAX_VALUE;

  /// The manifest after its last record, and after the last one whose tables are all intact.
  private final Version newest = new Version();

  private final Version base = new Version();

  /// The files that continue the tables of [#base], in the order of their rows.
  private final List<RowFile> following = new ArrayList<>();

  /// The sequence number of the last change of the state.
  private long end;

  /// The content of a manifest after some of its records.
  private final class Version {
    final Map<Long, Integer> levels = new HashMap<>();
    final SortedSet<Long> missing = new TreeSet<>();
    long records;

    /// The first log whose rows are not in the tables; 0 if none is named.
    long log;

    /// The last sequence number at the time of the record, which may be in a log.
    long sequence;

    void apply(byte[] record) {
      var edit = new VersionEdit(Slices.wrappedBuffer(record));
      for (long number : edit.getDeletedFiles().values()) {
        levels.remove(number);
        missing.remove(number);
      }
      for (var added : edit.getNewFiles().entries()) {
        long number = added.getValue().getNumber();
        Table table = tables.get(number);
        long excess = table == null ? -1 : added.getValue().getFileSize() - table.bytes();
        levels.put(number, added.getKey());
        if (excess != 0 && excess != Manifest.EXCESS_BYTES) {
          missing.add(number);
        }
      }
      log = Objects.requireNonNullElse(edit.getLogNumber(), log);
      sequence = Objects.requireNonNullElse(edit.getLastSequenceNumber(), sequence);
      records++;
    }
  }

  /// @param manifest null for none
  private WholeRows(Path directory, Map<String, RowFile> files, @Nullable Path manifest)
      throws IOException {
    this.directory = directory;
    for (RowFile file : files.values()) {
      switch (file) {
        case Table table -> tables.put(table.number(), table);
        case Log log -> logs.put(log.number(), log);
      }
    }
    if (manifest != null) {
      read(manifest);
      firstOwn = DatabaseFiles.opening(newest.log) << Integer.SIZE;
      lastOwn =
          newest.log == 0
              ? lastOwn
              : DatabaseFiles.in(directory).lastOfOpening(manifest, newest.log);
    }
    tables
        .keySet()
        .removeIf(
            one -> !isOwn(one) && !base.levels.containsKey(one) && !newest.levels.containsKey(one));
    logs.keySet().removeIf(one -> !isOwn(one));
    end = base.levels.keySet().stream().mapToLong(one -> table(one).last()).max().orElse(0);
    follow();
  }

  private boolean isOwn(long number) {
    return firstOwn <= number && number <= lastOwn;
  }

  /// @param files the logs and the intact tables in the directory, by their names
  /// @throws CorruptFile if nothing says which of the manifests counts
  static WholeRows of(Path directory, Map<String, RowFile> files) throws IOException {
    var all = new ArrayList<>(DatabaseFiles.in(directory).manifests().values());
    Path current = DatabaseFiles.currentManifestOrNull(directory);
    Path named = current == null && all.size() == 1 ? all.getFirst() : current;
    var rows = new WholeRows(directory, files, all.remove(named) ? named : null);
    var others = all.stream().map(Path::getFileName).toList();
    if (rows.newest.log == 0 && !others.isEmpty()) {
      throw new CorruptFile(
          DatabaseFiles.CURRENT,
          "names no whole manifest, and %s may be of another store".formatted(others));
    }
    return rows;
  }

  private Table table(long number) {
    return Objects.requireNonNull(tables.get(number));
  }

  /// Reads it twice, because the manifest of an older release can be too large for the memory.
  private void read(Path manifest) throws IOException {
    var whole = new long[1];
    try (FileChannel file = FileChannel.open(manifest)) {
      var records = new LogFile(file);
      var _ =
          records.read(
              0,
              record -> {
                newest.apply(record);
                whole[0] = newest.missing.isEmpty() ? newest.records : whole[0];
              });
      var _ =
          records.read(
              0,
              record -> {
                if (base.records < whole[0]) {
                  base.apply(record);
                }
              });
    }
  }

  private void follow() {
    Log named = logs.get(base.log);
    // The numbers of an earlier release do not show that a table is the flush of this log.
    if (named == null || firstOwn > 0) {
      followFlushes();
    }
    followNamed(named);
    for (Log next = logAfter(end); next != null; next = logAfter(end)) {
      append(next);
    }
  }

  private void followFlushes() {
    var flushed = new ArrayList<Table>();
    for (Table next = flushedAfter(end); next != null; next = flushedAfter(next.last())) {
      flushed.add(next);
      if (logAfter(next.last()) != null) {
        flushed.forEach(this::append);
        flushed.clear();
      }
    }
  }

  private void followNamed(@Nullable Log named) {
    // The tables can end below their log: a compaction drops deletions, and a power cut leaves
    // numbers unused.
    if (following.isEmpty()
        && named != null
        && named.first() > end
        && named.first() <= base.sequence + 1) {
      append(named);
    }
  }

  private void append(RowFile file) {
    following.add(file);
    end = file.last();
  }

  private @Nullable Table flushedAfter(long sequence) {
    return tables.values().stream()
        .filter(table -> table.first() == sequence + 1 && table.isContiguous())
        .findFirst()
        .orElse(null);
  }

  private @Nullable Log logAfter(long sequence) {
    return logs.values().stream()
        .filter(log -> log.first() == sequence + 1)
        .findFirst()
        .orElse(null);
  }

  /// The loss of the state; null if no file shows that the database had later writes.
  @Nullable Loss loss() throws IOException {
    String later = laterFile().map(RowFile::name).orElse(null);
    String cause = cause(later != null);
    return cause == null ? null : new Loss(cause, later);
  }

  private Optional<RowFile> laterFile() {
    var files = new ArrayList<RowFile>(tables.values());
    files.addAll(logs.values());
    // A log without rows also shows that the files reach up to the flush that has named it.
    Log named = newest.log != base.log && newest.sequence > end ? logs.get(newest.log) : null;
    return files.stream()
        .filter(file -> file.last() > end)
        .min(Comparator.comparingLong(RowFile::last))
        .or(() -> Optional.<RowFile>ofNullable(named).filter(log -> !following.contains(log)))
        .or(() -> Optional.ofNullable(lastFile() instanceof Log log && log.hasHole() ? log : null));
  }

  private @Nullable RowFile lastFile() {
    return following.isEmpty() ? logs.get(newest.log) : following.getLast();
  }

  private @Nullable String cause(boolean hasHole) throws IOException {
    boolean isBehind = hasHole || end < newest.sequence;
    if (!newest.missing.isEmpty() && (isBehind || !logs.containsKey(newest.log))) {
      String name = Filename.tableFileName(newest.missing.first());
      int others = newest.missing.size() - 1;
      return name
          + (Directories.exists(directory.resolve(name))
              ? " is incomplete or corrupt"
              : " is missing")
          + (others > 0 ? " (and %d more)".formatted(others) : "");
    }
    if (newest.log == 0) {
      return "the file MANIFEST-* is missing or incomplete";
    }
    if (!(lastFile() instanceof Log log)) {
      return Filename.logFileName(newest.log) + " is missing";
    }
    if (log.hasHole()) {
      return "the record at byte %d of %s is corrupt".formatted(log.bytes(), log.name());
    }
    if (log.unreadableBytes() > 0) {
      return "the last %d bytes of %s are incomplete or corrupt"
          .formatted(log.unreadableBytes(), log.name());
    }
    return isBehind ? log.name() + " is incomplete, or the next log is missing" : null;
  }

  /// Makes the files of the state a database. Those that follow the tables get new numbers, because
  /// LevelDB takes a file with a higher number for a newer one.
  ///
  /// @param database an empty directory in the same file system
  void moveTo(Path database) throws IOException {
    long number = base.levels.keySet().stream().max(Long::compare).orElse(0L);
    long firstLog = number + 1 + following.stream().filter(Table.class::isInstance).count();
    var manifest = Manifest.withoutTables(firstLog, end);
    for (var named : base.levels.entrySet()) {
      move(table(named.getKey()), named.getValue(), named.getKey(), database, manifest);
    }
    for (RowFile file : following) {
      switch (file) {
        case Table table -> move(table, 0, ++number, database, manifest);
        case Log log -> move(log, database.resolve(Filename.logFileName(++number)));
      }
    }
    if (following.isEmpty()) {
      Files.createFile(database.resolve(Filename.logFileName(++number)));
    }
    manifest.makeCurrent(database, number + 1);
  }

  private static void move(Table table, int level, long number, Path database, Manifest manifest)
      throws IOException {
    Files.move(table.path(), database.resolve(Filename.tableFileName(number)));
    manifest.put(level, new FileMetaData(number, table.bytes(), table.smallest(), table.largest()));
  }

  /// LevelDB would skip a corrupt record, and apply those after it.
  private static void move(Log log, Path target) throws IOException {
    try (var file = FileChannel.open(Files.move(log.path(), target), StandardOpenOption.WRITE)) {
      file.truncate(log.bytes());
    }
  }
}
