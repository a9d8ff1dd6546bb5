package sampo.storage;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Reliable look-ups in directories, and durable changes of them.
///
/// - `Files.exists` and `Files.isDirectory` say no if the disk fails. Nothing may be created,
///   deleted or left out on such evidence, so the look-ups here fail instead.
/// - The `fsync` of a file covers its content, but not its entry in a directory, nor the entries of
///   the directories above it.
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

  /// Creates a directory and its missing parents, and makes their entries durable.
  public static void create(Path directory) throws IOException {
    if (isDirectory(directory)) {
      return;
    }
    Path parent = directory.toAbsolutePath().getParent();
    if (parent != null) {
      create(parent);
    }
    Files.createDirectories(directory);
    if (parent != null) {
      sync(parent);
    }
  }

  /// Makes the entries of a directory durable, or the content of a file.
  public static void sync(Path directory) throws IOException {
    try (FileChannel channel = FileChannel.open(directory)) {
      channel.force(true);
    }
  }
}
