package sampo.monitoring.audit;

import java.io.Closeable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;

/// The file of the audit log, which only its owner can read. When it is full, it is renamed to
/// `NAME.1`, the one before to `NAME.2` and so on. Not thread-safe.
final class AuditFile implements Closeable {

  private final Path path;
  private final long maxBytes;
  private final int files;

  /// Unlike a channel it stays open when its thread is interrupted.
  private RandomAccessFile file;

  /// The size of all whole lines.
  private long size;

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
    this.file = open();
    this.size = file.length();
  }

  private RandomAccessFile open() throws IOException {
    if (path.getFileSystem().supportedFileAttributeViews().contains("posix")) {
      try {
        Files.createFile(
            path,
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
      } catch (FileAlreadyExistsException goesOn) {
        // Its permissions stay as the operator has set them.
      }
    }
    return new RandomAccessFile(path.toFile(), "rw");
  }

  /// Appends whole lines, all or none.
  ///
  /// @throws IOException if the disk is full, for example
  void write(byte[] lines) throws IOException {
    if (size > 0 && size + lines.length > maxBytes) {
      rotate();
    }
    try {
      file.seek(size);
      file.write(lines);
      size += lines.length;
    } catch (IOException failed) {
      file.setLength(size);
      throw failed;
    }
  }

  private void rotate() throws IOException {
    file.close();
    for (int i = files - 1; i > 0; i--) {
      var from = i == 1 ? path : numbered(i - 1);
      if (Files.exists(from)) {
        Files.move(from, numbered(i), StandardCopyOption.REPLACE_EXISTING);
      }
    }
    Files.deleteIfExists(path);
    file = open();
    size = 0;
  }

  private Path numbered(int number) {
    return path.resolveSibling(path.getFileName() + "." + number);
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
