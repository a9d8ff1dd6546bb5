package sampo.datadir;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import sampo.storage.Directories;
import sampo.storage.OpenedDirectory;

/// A small text file whose last line is `checksum` and the CRC32C of the others, in 8 hexadecimal
/// digits.
///
/// It is overwritten in place. Its new content has the length of the old one and lies in one sector
/// of the disk, so that a crash leaves one of the two.
final class CheckedText {

  private static final int SECTOR = 512;

  private CheckedText() {}

  /// The content of a file was changed by something else than this program.
  static final class Damaged extends IOException {
    private static final long serialVersionUID = 1;

    Damaged(Path file) {
      super("corrupt: the content of " + file.getFileName() + " does not match its checksum");
    }
  }

  /// The text of a file; null if there is none, or if a crash came before its first content.
  ///
  /// @throws Damaged if the checksum does not match
  static @Nullable String read(Path file) throws IOException {
    byte[] bytes;
    try {
      bytes = Files.readAllBytes(file);
    } catch (NoSuchFileException none) {
      return null;
    }
    if (bytes.length == 0) {
      return null;
    }
    String all = new String(bytes, UTF_8);
    int end = all.lastIndexOf("checksum ");
    if (end < 0 || !all.substring(end).equals(checksum(all.substring(0, end)))) {
      throw new Damaged(file);
    }
    return all.substring(0, end);
  }

  /// As [#read], and null also for a corrupt file, which the caller can do without.
  static @Nullable String readIfIntact(Path file) throws IOException {
    try {
      return read(file);
    } catch (Damaged _) {
      return null;
    }
  }

  /// Whether a file is missing, empty or all zeros. A power cut during its first write may leave a
  /// file so. The caller must know that the file has had no content before.
  static boolean isUnwritten(Path file) throws IOException {
    if (!Directories.exists(file)) {
      return true;
    }
    byte[] bytes = Files.readAllBytes(file);
    return Arrays.equals(bytes, new byte[bytes.length]);
  }

  /// Writes a file durably.
  ///
  /// @param text ends with a line break
  static void write(Path file, String text) throws IOException {
    ByteBuffer bytes = UTF_8.encode(text + checksum(text));
    if (bytes.remaining() > SECTOR) {
      throw new IllegalArgumentException("a text of " + bytes.remaining() + " bytes");
    }
    int length = bytes.remaining();
    try (FileChannel channel =
        FileChannel.open(
            OpenedDirectory.require(file), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      while (bytes.hasRemaining()) {
        var _ = channel.write(bytes);
      }
      channel.truncate(length).force(true);
    }
  }

  /// Writes a file of any length durably, and replaces the old one atomically.
  ///
  /// @param text ends with a line break
  static void replace(Path file, String text) throws IOException {
    Path next = file.resolveSibling(file.getFileName() + ".part");
    Files.writeString(OpenedDirectory.require(next), text + checksum(text));
    Directories.sync(next);
    Directories.renameDurably(next, file);
  }

  private static String checksum(String text) {
    var crc = new CRC32C();
    crc.update(text.getBytes(UTF_8));
    return "checksum %08x\n".formatted(crc.getValue());
  }
}
