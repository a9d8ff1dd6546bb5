package sampo.storage;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Reliable look-ups in directories, and durable changes of them.
///
/// - `Files.exists` and `Files.isDirectory` say no if the disk fails. Nothing may be created,
///   deleted or left out on such evidence, so the look-ups here fail instead.
/// - The `fsync` of a file covers its content, but not its entry in a directory, nor the entries of
///   the directories above it.
/// - Java cannot open a directory on Windows, so its entries are not synced there. The type of the
///   file system decides that. On any other, a sync that fails is a failure.
public final class Directories {

  private Directories() {}

  /// Whether a file or a directory exists.
  ///
  /// @throws IOException if the file system cannot tell
  public static boolean exists(Path path, LinkOption... options) throws IOException {
    return attributes(path, options).isPresent();
  }

  /// Whether a path is that of a directory.
  ///
  /// @throws IOException if the file system cannot tell
  public static boolean isDirectory(Path path, LinkOption... options) throws IOException {
    return attributes(path, options).filter(BasicFileAttributes::isDirectory).isPresent();
  }

  private static Optional<BasicFileAttributes> attributes(Path path, LinkOption... options)
      throws IOException {
    try {
      return Optional.of(Files.readAttributes(path, BasicFileAttributes.class, options));
    } catch (NoSuchFileException _) {
      return Optional.empty();
    } catch (FileSystemException failed) {
      if (IoFailure.of(failed) == IoFailure.NOT_A_FOLDER) {
        return Optional.empty();
      }
      throw failed;
    }
  }

  /// The entries of a directory, in any order; none if it does not exist.
  public static List<Path> list(Path directory) throws IOException {
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.toList();
    } catch (NoSuchFileException _) {
      return List.of();
    } catch (UncheckedIOException failed) {
      throw failed.getCause();
    }
  }

  /// The size of the files in a directory, in bytes, without those that are deleted meanwhile.
  public static long size(Path directory) throws IOException {
    long bytes = 0;
    for (Path entry : list(directory)) {
      bytes += attributes(entry).map(BasicFileAttributes::size).orElse(0L);
    }
    return bytes;
  }

  /// Creates a directory and its missing parents, and makes their entries durable.
  ///
  /// @param attributes those of each new directory
  public static void create(Path directory, FileAttribute<?>... attributes) throws IOException {
    if (isDirectory(OpenedDirectory.require(directory))) {
      return;
    }
    Path parent = directory.toAbsolutePath().getParent();
    if (parent != null) {
      create(parent, attributes);
    }
    Files.createDirectories(directory, attributes);
    if (parent != null) {
      sync(parent);
    }
  }

  /// Deletes a file, or a directory with all that it has, if it exists.
  public static void delete(Path path) throws IOException {
    if (isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
      for (Path entry : list(path)) {
        delete(entry);
      }
    }
    Files.deleteIfExists(OpenedDirectory.require(path));
  }

  /// Makes the entries of a directory durable, or the content of a file.
  public static void sync(Path path) throws IOException {
    boolean isWindows = isOnWindows(path);
    if (isWindows && isDirectory(path)) {
      return;
    }
    // Windows syncs only a file that is open for writing, and Java does not report the rejection.
    var access = isWindows ? StandardOpenOption.WRITE : StandardOpenOption.READ;
    try (FileChannel channel = FileChannel.open(path, access)) {
      channel.force(true);
    }
  }

  /// Renames a file or a directory atomically. A file that has the new name is replaced. A power
  /// cut may undo this until the directory is synced.
  public static void rename(Path from, Path to) throws IOException {
    Files.move(from, to, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
  }

  /// As [#rename], and makes the new name durable. The content must be durable already.
  public static void renameDurably(Path from, Path to) throws IOException {
    rename(from, to);
    sync(to.toAbsolutePath().resolveSibling(""));
  }

  /// The attributes that create a file or a directory with POSIX permissions such as `rw-------`.
  /// There are none on Windows, where it inherits the permissions of its directory.
  public static FileAttribute<?>[] permissions(Path path, String permissions) {
    return path.getFileSystem().supportedFileAttributeViews().contains("posix")
        ? new FileAttribute<?>[] {
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions))
        }
        : new FileAttribute<?>[0];
  }

  /// Whether the file system of a path has the rules of Windows.
  public static boolean isOnWindows(Path path) {
    return path.getFileSystem().getSeparator().equals("\\");
  }
}
