package sampo.datadir;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.config.InvalidSettings;
import sampo.storage.Directories;

/// Keeps other members and restores, also those of this process, out of a directory.
final class DirectoryLock implements AutoCloseable {

  static final String FILE = "lock";

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.node");

  private final Path file;
  private final FileChannel channel;

  private DirectoryLock(Path file, FileChannel channel) {
    this.file = file;
    this.channel = channel;
  }

  /// @param holder names the process that may hold the lock, for the error
  static DirectoryLock acquire(Path folder, String holder) throws IOException {
    Path file = folder.resolve(FILE);
    FileChannel channel =
        FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    FileLock lock = null;
    try {
      lock = channel.tryLock();
    } catch (OverlappingFileLockException inThisProcess) {
      // Refused below, as for another process.
    } finally {
      if (lock == null) {
        channel.close();
      }
    }
    if (lock == null) {
      throw new InvalidSettings(
          folder + " is in use by " + holder + ": stop it, or give another --data-dir");
    }
    return new DirectoryLock(file, channel);
  }

  /// Lets the holder rename or delete the directory. Windows rejects that while a file in it is
  /// open, so the lock is released there. The same rule protects a process that takes it next.
  void allowRemoval() {
    if (Directories.isOnWindows(file)) {
      close();
    }
  }

  boolean isHeld() {
    return channel.isOpen();
  }

  @Override
  public void close() {
    try {
      channel.close();
    } catch (IOException e) {
      LOGGER.warn("the lock of a data folder could not be released: {}", e.getMessage());
    }
  }
}
