package sampo.storage;

import java.io.File;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandles;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.iq80.leveldb.impl.Filename;
import org.jspecify.annotations.Nullable;

/// Keeps the native LevelDB from deleting files after a write to its manifest has failed.
///
/// The library is older than LevelDB 1.15. It takes a failed sync of the manifest for a success,
/// and appends more records after one that a full disk has cut off. It then deletes files that the
/// readable part of the manifest still names. So the library gets another `unlink`:
///
/// 1. While the library opens a database, it deletes nothing ([DbHandle]).
/// 2. The manifest must end with a whole record. A sync of it and of its directory must succeed.
///    Linux reports a failed write to each descriptor that was open then.
/// 3. The manifest must not name the file, nor have a repetition. Either shows that the library has
///    taken a record for unwritten.
/// 4. Otherwise no file of the database is deleted any more, and its next write fails. [Preflight]
///    then finds all files of the last readable state.
///
/// Each open database of this process has a guard, also if no library asks it.
final class ManifestGuard implements AutoCloseable {

  /// The guards by the directory, as the library spells it.
  private static final Map<String, ManifestGuard> ALL = new ConcurrentHashMap<>();

  /// `int unlink(char* path)`; null until the library calls this class.
  @SuppressWarnings("NonFinalStaticField") // set once, when the native library is loaded
  private static volatile @Nullable CFunction realUnlink;

  private final String directory;

  /// The directory as the member spells it.
  private final Path given;

  /// Null while the database is being opened.
  private @Nullable FileChannel manifest;

  private final Manifest content = Manifest.upToARepetition();
  private long checkedBytes;
  private volatile @Nullable IOException failure;

  private ManifestGuard(Path directory) throws IOException {
    this.directory = directory.toRealPath().toString();
    this.given = directory;
  }

  /// Replaces the function in a library that this process has loaded.
  ///
  /// @throws IOException if the library has another format than expected
  static void install(LibraryImports library) throws IOException {
    realUnlink = CFunction.of("unlink");
    library.replace("unlink", MethodHandles.lookup(), "unlink");
  }

  /// Guards a database that a library is about to open.
  ///
  /// @throws OverlappingFileLockException if this process has it open. A second attempt to lock its
  ///   files would release the lock of the first
  static ManifestGuard beforeOpening(Path directory) throws IOException {
    var guard = new ManifestGuard(directory);
    if (ALL.putIfAbsent(guard.directory, guard) != null) {
      throw new OverlappingFileLockException();
    }
    return guard;
  }

  /// Makes the manifest of an opening durable, and lets the library delete files from now on.
  synchronized void begin(Path file) throws IOException {
    FileChannel opened = FileChannel.open(file);
    try {
      opened.force(false);
      Directories.sync(Path.of(directory));
    } catch (IOException failed) {
      opened.close();
      throw failed;
    }
    manifest = opened;
  }

  /// LevelDB calls this, on the thread that writes the manifest; an exception would end the
  /// process. A file that stays is deleted after the next compaction.
  @SuppressWarnings({"unused", "restricted"}) // called by the library
  private static int unlink(long name, long unused, long unusedToo) {
    try {
      String file = MemorySegment.ofAddress(name).reinterpret(Integer.MAX_VALUE).getString(0);
      ManifestGuard guard = ALL.get(file.substring(0, Math.max(0, file.lastIndexOf('/'))));
      CFunction real = realUnlink;
      return real != null && (guard == null || guard.mayDelete(file)) && real.call(name) == 0
          ? 0
          : -1;
    } catch (Throwable failed) {
      return -1;
    }
  }

  synchronized boolean mayDelete(String file) {
    if (manifest == null || failure != null) {
      return false;
    }
    try {
      OpenedDirectory.require(given);
      var records = new LogFile(manifest);
      long end = records.read(checkedBytes, content::apply);
      if (!records.endsAt(end)) {
        throw new IOException(
            ("the manifest of %s ends within a record: the disk may have been full, or another"
                    + " program has changed the file")
                .formatted(directory));
      }
      var name = Filename.parseFileName(new File(file));
      if (content.hasRepetition()
          || (name != null
              && name.getFileType() == Filename.FileType.TABLE
              && content.tables().containsKey(name.getFileNumber()))) {
        throw new IOException(
            "LevelDB has failed to sync the manifest of %s, or another program has changed the file"
                .formatted(directory));
      }
      if (end > checkedBytes) {
        manifest.force(false);
        Directories.sync(Path.of(directory));
      }
      checkedBytes = end;
      return true;
    } catch (IOException e) {
      failure = e;
      return false;
    }
  }

  /// @throws IOException if a write to the manifest has failed
  void check() throws IOException {
    IOException found = failure;
    if (found != null) {
      throw found;
    }
  }

  /// To be called after the database was closed.
  @Override
  public synchronized void close() throws IOException {
    ALL.remove(directory, this);
    if (manifest != null) {
      manifest.close();
    }
  }
}
