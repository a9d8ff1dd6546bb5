package sampo.storage;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandles;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Keeps the native LevelDB from deleting files after a write to its manifest has failed.
///
/// The library is older than LevelDB 1.15. It takes a failed sync of the manifest for a success,
/// and appends more records after one that a full disk has cut off. It then deletes files that the
/// readable part of the manifest still names. So the library gets another `unlink`:
///
/// 1. The manifest must end with a whole record.
/// 2. A sync of it must succeed. Linux reports a failed write to each descriptor that was open
///    then.
/// 3. Otherwise no file of the database is deleted any more, and its next write fails. [Preflight]
///    then finds all files of the last readable state.
final class ManifestGuard implements AutoCloseable {

  /// The guards by the directory, as the library spells it.
  private static final Map<String, ManifestGuard> ALL = new ConcurrentHashMap<>();

  /// `int unlink(char* path)`; null until the library calls this class.
  @SuppressWarnings("NonFinalStaticField") // set once, when the native library is loaded
  private static volatile @Nullable CFunction realUnlink;

  private final String directory;
  private final Path path;
  private final FileChannel manifest;
  private long checkedBytes;
  private volatile @Nullable IOException failure;

  private ManifestGuard(Path directory) throws IOException {
    this.directory = directory.toFile().getCanonicalPath();
    this.path = directory.resolve(Files.readString(directory.resolve("CURRENT")).strip());
    this.manifest = FileChannel.open(path);
  }

  /// Replaces the function in a library that this process has loaded.
  ///
  /// @throws IOException if the library has another format than expected
  static void install(LibraryImports library) throws IOException {
    realUnlink = CFunction.of("unlink");
    library.replace("unlink", MethodHandles.lookup(), "unlink");
  }

  /// Guards a database that the native library has opened; null if the library is unchanged.
  static @Nullable ManifestGuard of(Path directory) throws IOException {
    if (realUnlink == null) {
      return null;
    }
    var guard = new ManifestGuard(directory);
    ALL.put(guard.directory, guard);
    return guard;
  }

  /// Whether this process has a guarded database open, which its file lock does not show.
  static boolean isOpen(Path directory) throws IOException {
    return ALL.containsKey(directory.toFile().getCanonicalPath());
  }

  /// LevelDB calls this, on the thread that writes the manifest; an exception would end the
  /// process. A file that stays is deleted after the next compaction.
  @SuppressWarnings({"unused", "restricted"}) // called by the library
  private static int unlink(long name, long unused, long unusedToo) {
    try {
      String file = MemorySegment.ofAddress(name).reinterpret(Integer.MAX_VALUE).getString(0);
      ManifestGuard guard = ALL.get(file.substring(0, Math.max(0, file.lastIndexOf('/'))));
      CFunction real = realUnlink;
      return real != null && (guard == null || guard.isDurable()) && real.call(name) == 0 ? 0 : -1;
    } catch (Throwable failed) {
      return -1;
    }
  }

  private synchronized boolean isDurable() {
    if (failure != null) {
      return false;
    }
    try {
      var records = new LogFile(manifest);
      long end = records.read(checkedBytes, _ -> {});
      if (!records.endsAt(end)) {
        throw new IOException(path + " was written only in part; the disk may have been full");
      }
      if (end > checkedBytes) {
        manifest.force(false);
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
  public void close() throws IOException {
    ALL.remove(directory, this);
    manifest.close();
  }
}
