package sampo.backup.file;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.EOFException;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessMode;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;
import java.util.zip.ZipInputStream;
import org.jspecify.annotations.Nullable;
import sampo.backup.bolt.BoltFile;

/// The bytes of a backup, from a file, a pipe, or a gzip or zip archive in either. The content
/// decides the format, not the name.
///
/// A backup is not read sequentially, so anything but a plain file is copied to a temporary file.
/// That file is unlinked before it is written, so that a killed process leaves no keys behind.
final class BackupInput {

  /// The bytes that identify a format. They include the second meta page of bbolt.
  private static final int HEAD_BYTES = 128 << 10;

  /// The most archives within each other. An archive can contain itself.
  private static final int MAX_NESTING = 3;

  private record Archive(String name, int offset, String magicInHex) {
    boolean matches(byte[] head) {
      byte[] magic = HexFormat.of().parseHex(magicInHex);
      int end = offset + magic.length;
      return head.length >= end && Arrays.equals(head, offset, end, magic, 0, magic.length);
    }
  }

  private static final Archive GZIP = new Archive("gzip", 0, "1f8b");
  private static final Archive ZIP = new Archive("zip", 0, "504b");

  private static final List<Archive> ARCHIVES =
      List.of(
          new Archive("tar", 257, "7573746172"),
          GZIP,
          ZIP,
          new Archive("zstd", 0, "28b52ffd"),
          new Archive("zstd", 0, "502a4d18"), // a skippable frame, as pzstd writes first
          new Archive("xz", 0, "fd377a585a00"),
          new Archive("lzma", 0, "5d0000"),
          new Archive("lzip", 0, "4c5a4950"),
          new Archive("bzip2", 0, "425a68"),
          new Archive("lz4", 0, "04224d18"),
          new Archive("lzop", 0, "894c5a4f"),
          new Archive("snappy", 0, "ff060000"),
          new Archive("7z", 0, "377abcaf271c"),
          new Archive("rar", 0, "526172211a07"),
          new Archive("compress", 0, "1f9d"));

  private final Path file;
  private final String name;
  private final Path scratch;

  /// @param file `-` for the standard input
  /// @param scratch the directory for the temporary file
  BackupInput(Path file, Path scratch) {
    this(file, file.toString().equals("-") ? "the standard input" : file.toString(), scratch);
  }

  /// For [#open(InputStream)].
  BackupInput(String name, Path scratch) {
    this(Path.of("-"), name, scratch);
  }

  private BackupInput(Path file, String name, Path scratch) {
    this.file = file;
    this.name = name;
    this.scratch = scratch;
  }

  /// The name of the input in messages.
  String name() {
    return name;
  }

  FileChannel open(InputStream in) throws IOException {
    return unpack(in, 0);
  }

  FileChannel open() throws IOException {
    // /dev/stdin cannot be opened if it is a socket, or the pipe of another user.
    if (List.of("-", "/dev/stdin").contains(file.toString())) {
      return unpack(System.in, 0);
    }
    boolean isRegular = readableFile().isRegularFile();
    try (var in = new PushbackInputStream(new FileInputStream(file.toFile()), HEAD_BYTES)) {
      return isRegular && archive(peek(in)) == null ? FileChannel.open(file) : unpack(in, 0);
    }
  }

  private BasicFileAttributes readableFile() throws IOException {
    BasicFileAttributes found;
    try {
      found = Files.readAttributes(file, BasicFileAttributes.class);
    } catch (NoSuchFileException missing) {
      throw new IOException("there is no file " + file, missing);
    }
    if (found.isDirectory()) {
      Path database = Path.of("member", "snap", "db");
      throw new IOException(
          Files.exists(file.resolve(database))
              ? "%s is the data folder of an etcd: stop it, and give %s and --skip-hash-check"
                  .formatted(file, file.resolve(database))
              : file
                  + " is a folder, and not the file of a backup. It has no scheduled backups"
                  + " either: give a member's --backup-dir");
    }
    file.getFileSystem().provider().checkAccess(file, AccessMode.READ);
    return found;
  }

  private byte[] peek(PushbackInputStream in) throws IOException {
    byte[] head = in.readNBytes(HEAD_BYTES);
    if (head.length == 0) {
      throw new IOException(name() + " is empty");
    }
    in.unread(head);
    return head;
  }

  private static @Nullable Archive archive(byte[] head) {
    return ARCHIVES.stream().filter(each -> each.matches(head)).findFirst().orElse(null);
  }

  private static boolean isBackup(byte[] head) {
    return ReleasedFile.isOne(head) || BoltFile.hasMagic(head);
  }

  private FileChannel unpack(InputStream packed, int nesting) throws IOException {
    try {
      var in = new PushbackInputStream(packed, HEAD_BYTES);
      byte[] head = peek(in);
      Archive archive = archive(head);
      if (archive == null) {
        if (!isBackup(head)) {
          throw new IOException(name() + " is no backup: it does not begin as a file of bbolt");
        }
        return copy(in.readNBytes(head.length), in);
      }
      if (archive.equals(ZIP)) {
        return unzip(new ZipInputStream(in, ISO_8859_1));
      }
      if (archive.equals(GZIP) && nesting < MAX_NESTING) {
        return unpack(new GZIPInputStream(in, HEAD_BYTES), nesting + 1);
      }
      throw new IOException(
          "%s is packed with %s: unpack it first, to a file or into a pipe (give - as the file)"
              .formatted(name(), archive.name));
    } catch (ZipException | EOFException corrupt) {
      String why = corrupt instanceof EOFException ? "it ends too early" : corrupt.getMessage();
      throw new IOException(name() + " cannot be unpacked: " + why, corrupt);
    }
  }

  /// Copies the only backup of a zip file. RKE puts the state of its cluster beside it.
  private FileChannel unzip(ZipInputStream zip) throws IOException {
    var names = new ArrayList<String>();
    FileChannel found = null;
    try {
      for (var entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        byte[] head = zip.readNBytes(HEAD_BYTES);
        if (isBackup(head)) {
          names.add(entry.getName());
          if (found != null) {
            throw new IOException(
                "%s is a zip file with several backups (%s): unpack the right one first"
                    .formatted(name(), String.join(", ", names)));
          }
          found = copy(head, zip);
        }
      }
    } catch (IOException | RuntimeException failed) {
      if (found != null) {
        found.close();
      }
      throw failed;
    }
    if (found == null) {
      throw new IOException(name() + " is a zip file without a backup: see what unzip -l lists");
    }
    return found;
  }

  /// Writes `head` and the rest of a stream to a temporary file.
  private FileChannel copy(byte[] head, InputStream rest) throws IOException {
    FileChannel copy =
        FileChannel.open(
            Files.createTempFile(scratch, "backup", ".db"),
            StandardOpenOption.READ,
            StandardOpenOption.WRITE,
            StandardOpenOption.DELETE_ON_CLOSE);
    try {
      for (byte[] chunk = head; chunk.length > 0; chunk = rest.readNBytes(HEAD_BYTES)) {
        write(ByteBuffer.wrap(chunk), copy);
      }
      return copy;
    } catch (IOException | RuntimeException failed) {
      copy.close();
      throw failed;
    }
  }

  private void write(ByteBuffer chunk, FileChannel copy) throws IOException {
    try {
      while (chunk.hasRemaining()) {
        copy.write(chunk);
      }
    } catch (IOException e) {
      throw new IOException(
          "a temporary copy of %s cannot be written to %s: %s"
              .formatted(name(), scratch, e.getMessage()),
          e);
    }
  }
}
