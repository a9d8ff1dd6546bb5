package twin;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import process.fixture.Folders;

/// The effects of an operator's tools on directory trees. Files may vanish meanwhile.
final class Trees {

  private static final byte[] ZEROS = new byte[1 << 16];

  /// Files without data, which a member may write before it looks at the others.
  private static final Pattern SCRATCH =
      Pattern.compile(".*/(lock|LOCK|LOG|LOG\\.old|reserve|native/.*)");

  private Trees() {}

  /// All entries below a directory, sorted, and each directory before its own.
  static List<Path> list(Path directory) {
    var all = new ArrayList<Path>();
    File[] entries = directory.toFile().listFiles();
    if (entries != null) {
      Arrays.sort(entries);
      for (File entry : entries) {
        all.add(entry.toPath());
        all.addAll(list(entry.toPath()));
      }
    }
    return all;
  }

  static void delete(Path directory) {
    if (Files.exists(directory)) {
      Folders.delete(directory);
    }
  }

  /// Leaves a directory that exists and has no entries.
  static void empty(Path directory) throws IOException {
    for (Path entry : list(Files.createDirectories(directory)).reversed()) {
      Files.delete(entry);
    }
  }

  static void copy(Path from, Path to) throws IOException {
    Files.createDirectories(to);
    for (Path entry : list(from)) {
      copyEntry(entry, to.resolve(from.relativize(entry)));
    }
  }

  /// Copies as `cp -a --sparse=always` does, because servers allocate large files of zeros.
  static void copyEntry(Path from, Path to) throws IOException {
    if (Files.isDirectory(from)) {
      Files.createDirectories(to);
      return;
    }
    try (var in = Files.newInputStream(from)) {
      Files.createDirectories(to.getParent());
      try (var out = new RandomAccessFile(to.toFile(), "rw")) {
        out.setLength(0);
        var chunk = new byte[ZEROS.length];
        for (int read = in.read(chunk); read > 0; read = in.read(chunk)) {
          if (Arrays.equals(chunk, 0, read, ZEROS, 0, read)) {
            out.seek(out.getFilePointer() + read);
          } else {
            out.write(chunk, 0, read);
          }
        }
        out.setLength(out.getFilePointer());
      }
      Files.setLastModifiedTime(to, Files.getLastModifiedTime(from));
      Files.setPosixFilePermissions(to, Files.getPosixFilePermissions(from));
    } catch (NoSuchFileException _) {
      // A running member has deleted it, which a copy only warns of.
    }
  }

  /// The checksums of the files that have data.
  static Map<Path, Long> checksums(Path directory) throws IOException {
    var all = new TreeMap<Path, Long>();
    for (Path file : list(directory)) {
      if (Files.isRegularFile(file) && !SCRATCH.matcher(file.toString()).matches()) {
        var checksum = new CRC32C();
        checksum.update(Files.readAllBytes(file));
        all.put(directory.relativize(file), checksum.getValue());
      }
    }
    return all;
  }

  /// The files that have been lost or changed since [#checksums].
  static List<Path> changed(Path directory, Map<Path, Long> before) throws IOException {
    var now = checksums(directory);
    return before.keySet().stream()
        .filter(file -> !before.get(file).equals(now.get(file)))
        .toList();
  }

  /// Adds two kinds of strays, each beside half of the entries.
  static void addStrays(Path directory, Random random) throws IOException {
    var entries = list(directory);
    for (int kind : random.ints(2, 0, 9).toArray()) {
      for (Path entry : entries) {
        try {
          if (random.nextBoolean()) {
            addStray(entry, kind);
          }
        } catch (NoSuchFileException _) {
          // A running member has deleted the directory.
        }
      }
    }
  }

  private static void addStray(Path beside, int kind) throws IOException {
    String name = beside.getFileName().toString();
    switch (kind) {
      case 0 -> beside.resolveSibling("lost+found").toFile().mkdir();
      case 1 -> {
        beside.resolveSibling("@eaDir").toFile().mkdir();
        Files.writeString(beside.resolveSibling("@eaDir/" + name + "@SynoEAStream"), "attributes");
      }
      case 2 -> Files.writeString(beside.resolveSibling(".DS_Store"), "\0\0\0\1Bud1");
      case 3 -> Files.writeString(beside.resolveSibling("._" + name), "\0\5\26\7Mac OS X");
      case 4 -> Files.writeString(beside.resolveSibling("." + name + ".swp"), "b0VIM");
      default -> {
        var names = List.of(".nfs00000000004a1f2c00000001", "%s~", "%s.bak", ".%s.Xq3zT9");
        if (Files.isRegularFile(beside)) {
          copyEntry(beside, beside.resolveSibling(names.get(kind - 5).replace("%s", name)));
        }
      }
    }
  }

  static void deleteOldLog(Path directory) throws IOException {
    var logs =
        list(directory).stream()
            .filter(file -> file.toString().endsWith(".log"))
            .sorted(Comparator.comparingLong(file -> file.toFile().lastModified()))
            .toList();
    if (logs.size() >= 3) {
      Files.delete(logs.getFirst());
    }
  }

  /// Flips a bit in each occurrence of a text.
  static void flipBit(Path directory, String text) throws IOException {
    String flipped = (char) (text.charAt(0) ^ 1) + text.substring(1);
    for (Path file : list(directory)) {
      String content = Files.isRegularFile(file) ? Files.readString(file, ISO_8859_1) : "";
      if (content.contains(text)) {
        Files.writeString(file, content.replace(text, flipped), ISO_8859_1);
      }
    }
  }
}
