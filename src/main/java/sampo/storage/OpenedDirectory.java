package sampo.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// A directory that a member of this process uses. The member and LevelDB name its files by paths,
/// which lead to other data once an operator has put another directory in its place. So whatever
/// creates or deletes a file there calls [#require] first. Thread-safe.
public final class OpenedDirectory implements AutoCloseable {

  private static final Map<Path, OpenedDirectory> ALL = new ConcurrentHashMap<>();

  private final Path path;
  private final AtomicBoolean hasSavedLog = new AtomicBoolean();

  /// Identifies the directory, as long as a file in it is open. Null on Windows, which does not
  /// rename such a directory.
  private final @Nullable Object key;

  /// The path of an opened directory no longer leads to it.
  static final class Replaced extends IOException {
    private static final long serialVersionUID = 1L;

    private Replaced(Path path) {
      super(path + " is not the directory that the member has opened");
    }
  }

  public OpenedDirectory(Path directory) throws IOException {
    this.path = directory.toAbsolutePath().normalize();
    this.key = keyOf(path);
    ALL.put(path, this);
  }

  private static @Nullable Object keyOf(Path path) throws IOException {
    return Files.readAttributes(path, BasicFileAttributes.class).fileKey();
  }

  /// Checks each opened directory that has a file, or is that file.
  ///
  /// @return the file
  /// @throws IOException with [IoFailure#REPLACED] if one of them is no longer in its place
  public static Path require(Path file) throws IOException {
    for (Path each = file.toAbsolutePath().normalize(); each != null; each = each.getParent()) {
      OpenedDirectory opened = ALL.get(each);
      if (opened != null && !opened.isInPlace()) {
        throw new Replaced(each);
      }
    }
    return file;
  }

  /// Notes that another program has deleted or changed a log of LevelDB, which was saved again.
  static void noteSavedLog(Path log) {
    Path file = log.toAbsolutePath().normalize();
    ALL.values().forEach(one -> one.hasSavedLog.compareAndSet(false, file.startsWith(one.path)));
  }

  /// Whether a log in this directory was saved since the last call.
  public boolean takeSavedLog() {
    return hasSavedLog.getAndSet(false);
  }

  private boolean isInPlace() throws IOException {
    try {
      return Objects.equals(key, keyOf(path));
    } catch (NoSuchFileException _) {
      return false;
    }
  }

  @Override
  public void close() {
    ALL.remove(path, this);
  }
}
