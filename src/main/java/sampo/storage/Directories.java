package sampo.storage;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;

/// Durable changes of directories. The `fsync` of a file covers its content, but not its entry in a
/// directory, nor the entries of the directories above it.
public final class Directories {

  private Directories() {}

  /// Creates a directory and its missing parents, and makes their entries durable.
  public static void create(Path directory) throws IOException {
    if (Files.isDirectory(directory)) {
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
