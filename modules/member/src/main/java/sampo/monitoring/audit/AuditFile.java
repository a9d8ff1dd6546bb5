package sampo.monitoring.audit;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import sampo.storage.Directories;

/// The file of the audit log, which only its owner can read. When it is full, it is renamed to
/// `NAME.1`, the one before to `NAME.2` and so on. It is opened for each write, so that another
/// program may truncate, rename or delete it, and no failure outlasts its cause. Not thread-safe.
final class AuditFile {

  private final Path path;
  private final long maxBytes;
  private final int files;

  /// @param files the most files, this one included
  /// @throws IOException if the file cannot be written
  AuditFile(Path path, long maxBytes, int files) throws IOException {
    this.path = path;
    this.maxBytes = maxBytes;
    this.files = files;
    var folder = path.getParent();
    if (folder != null) {
      Files.createDirectories(folder);
    }
    open().close();
  }

  /// Unlike a channel, a stream stays open when its thread is interrupted.
  private FileOutputStream open() throws IOException {
    if (Files.notExists(path)) {
      try {
        Files.createFile(path, Directories.permissions(path, "rw-------"));
      } catch (FileAlreadyExistsException goesOn) {
        // Its permissions stay as the operator has set them.
      }
    }
    return new FileOutputStream(path.toFile(), true);
  }

  /// Appends whole lines, all or none.
  ///
  /// @throws IOException if the disk is full, for example
  void write(byte[] lines) throws IOException {
    long size = path.toFile().length();
    if (size > 0 && size + lines.length > maxBytes) {
      rotate();
      size = 0;
    }
    var file = open();
    try (file) {
      file.write(lines);
    } catch (IOException failed) {
      try (var torn = new RandomAccessFile(path.toFile(), "rw")) {
        torn.setLength(Math.min(size, torn.length()));
      }
      throw failed;
    }
  }

  private void rotate() throws IOException {
    // Only the files before the first free number move, so that retries push none out.
    int free = Math.min(1, files - 1);
    while (free < files - 1 && Files.exists(numbered(free))) {
      free++;
    }
    for (int i = free; i > 0; i--) {
      var from = i == 1 ? path : numbered(i - 1);
      if (Files.exists(from)) {
        Files.move(from, numbered(i), StandardCopyOption.REPLACE_EXISTING);
      }
    }
    Files.deleteIfExists(path);
  }

  private Path numbered(int number) {
    return path.resolveSibling(path.getFileName() + "." + number);
  }
}
