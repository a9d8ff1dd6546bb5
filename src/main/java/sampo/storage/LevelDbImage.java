package sampo.storage;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.iq80.leveldb.impl.Filename;

/// A consistent set of the files of an open LevelDB database, as hard links in another directory.
///
/// LevelDB never changes a table, and only appends to its logs. So a link and a length fix the
/// content of a file, whatever compactions delete afterwards.
///
/// 1. The manifest is read up to its last whole record. It names the tables, and the oldest log
///    whose rows are not in them.
/// 2. These tables and all logs from that one on are linked.
/// 3. The manifest is read again. If a file has vanished, or a log has become a table, the steps
///    are repeated. They read only the new records and link only the new files.
/// 4. The image gets a manifest of its own, with one record.
///
/// Only one thread at a time may use it.
public final class LevelDbImage {

  /// An attempt fails only while a compaction ends. On a busy machine its thread can be suspended
  /// in the middle of a record, so the attempts have pauses, and last for seconds in all.
  private static final int MAX_ATTEMPTS = 5000;

  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  private final Path database;
  private final Path links;
  private final Set<String> linked = new HashSet<>();

  /// The manifest of [#content]. It changes when the database is reopened.
  private Path manifest;

  private Manifest content = new Manifest();

  /// The length of each log of the image, by its number.
  private final NavigableMap<Long, Long> logs = new TreeMap<>();

  /// @param database the directory of a database that stays open
  /// @param links an empty directory in the same file system
  public LevelDbImage(Path database, Path links) throws IOException {
    this.database = database;
    this.links = links;
    this.manifest = DatabaseFiles.currentManifest(database);
  }

  /// Links the tables that exist now, so that [#take] has little to do. Writes may continue.
  public void prepare() throws IOException {
    boolean unusedWhole = readManifest();
    boolean unusedComplete = linkTables();
  }

  /// Links all files that the current rows need. No write may run meanwhile.
  public void take() throws IOException {
    take(() -> LockSupport.parkNanos(PAUSE_NANOS));
  }

  /// @param pause runs after each attempt that has failed
  void take(Runnable pause) throws IOException {
    for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
      if (readManifest() && linkTables()) {
        linkLogs();
        long log = content.oldestLog();
        // A compaction that has ended since may have added tables.
        if (logs.containsKey(log) && readManifest() && content.oldestLog() == log && linkTables()) {
          return;
        }
      }
      pause.run();
    }
    throw new IOException("the files in " + database + " are not those that its manifest names");
  }

  /// Writes the manifest of the files that [#take] has linked. Writes may continue.
  ///
  /// The sizes in it are those of the files. The Java implementation records 4 bytes too many for
  /// the tables of its compactions, with which the native library cannot read them.
  ///
  /// @return the name and the length of each file. A log may be longer; the rest does not count
  public Map<String, Long> finish() throws IOException {
    var files = new LinkedHashMap<String, Long>();
    for (Manifest.Table table : List.copyOf(content.tables().values())) {
      String name = Filename.tableFileName(table.file().getNumber());
      long size = Files.size(links.resolve(name));
      files.put(name, size);
      content.resize(table, size);
    }
    logs.forEach((number, length) -> files.put(Filename.logFileName(number), length));
    long number = Math.max(content.nextNumber(), logs.lastKey() + 1);
    Path own = Files.createFile(links.resolve(Filename.descriptorFileName(number)));
    content.write(own, number);
    files.put(Filename.descriptorFileName(number), Files.size(own));
    return files;
  }

  /// @return false if the manifest has bytes after its last whole record, or was just replaced
  private boolean readManifest() throws IOException {
    Path current = DatabaseFiles.currentManifest(database);
    if (!current.equals(manifest)) {
      manifest = current;
      content = new Manifest();
    }
    try {
      return content.read(manifest) && manifest.equals(DatabaseFiles.currentManifest(database));
    } catch (NoSuchFileException missing) {
      if (manifest.equals(DatabaseFiles.currentManifest(database))) {
        throw missing;
      }
      return false;
    }
  }

  /// @return false if a table is missing
  private boolean linkTables() throws IOException {
    boolean complete = true;
    for (long number : content.tables().keySet()) {
      complete &= link(Filename.tableFileName(number));
    }
    return complete;
  }

  private void linkLogs() throws IOException {
    logs.clear();
    for (long number : DatabaseFiles.in(database).logs().tailMap(content.oldestLog()).keySet()) {
      String name = Filename.logFileName(number);
      if (link(name)) {
        try (FileChannel file = FileChannel.open(links.resolve(name))) {
          logs.put(number, new LogFile(file).length());
        }
      }
    }
  }

  /// @return false if the file has been deleted
  private boolean link(String name) throws IOException {
    try {
      if (!linked.contains(name)) {
        linkOrCopy(database.resolve(name), links.resolve(name));
        linked.add(name);
      }
      return true;
    } catch (NoSuchFileException compacted) {
      return false;
    }
  }

  /// Windows would not delete a link to the log that the library has open. A copy is whole, because
  /// no write runs.
  private static void linkOrCopy(Path file, Path link) throws IOException {
    if (Directories.isOnWindows(file) && file.toString().endsWith(".log")) {
      Files.write(link, Files.readAllBytes(file));
    } else {
      Files.createLink(link, file);
    }
  }
}
