package fuzz;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import sampo.backup.file.BackupFile;
import sampo.backup.file.BackupFile.Digest;
import sampo.storage.MemoryBackend;

/// Backups that an operator restores. A damaged one is refused with an [IOException].
final class BackupFiles implements Target.Reader {

  private static final int SMALLEST_PAGE = 1024;

  private final Path file;

  BackupFiles() {
    try {
      file = Files.createTempFile("backup", ".db");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Reads a file as it is, and with the right hashes of its meta pages, so that the search gets
  /// behind these.
  @Override
  public void read(byte[] input) throws IOException {
    readFile(input);
    if (input.length > 2 * SMALLEST_PAGE) {
      var bytes = ByteBuffer.wrap(input.clone()).order(ByteOrder.LITTLE_ENDIAN);
      hashMeta(bytes, 0);
      int page = bytes.getInt(24);
      if (page >= SMALLEST_PAGE && page <= input.length / 2) {
        hashMeta(bytes, page);
      }
      readFile(bytes.array());
    }
  }

  private static void hashMeta(ByteBuffer bytes, int page) {
    long hash = 0xCBF29CE484222325L;
    for (int i = page + 16; i < page + 72; i++) {
      hash = (hash ^ Byte.toUnsignedLong(bytes.get(i))) * 0x100000001B3L;
    }
    bytes.putLong(page + 72, hash);
  }

  private void readFile(byte[] input) throws IOException {
    Files.write(file, input);
    try (var backup = BackupFile.open(file, Digest.IGNORED)) {
      var unused = backup.verify();
      backup.restore(new MemoryBackend(), 1);
    } catch (IOException refused) {
      if (refused.getMessage() == null || !refused.getMessage().contains(file.toString())) {
        throw refused;
      }
    }
  }

  @Override
  public void close() {
    try {
      Files.deleteIfExists(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
