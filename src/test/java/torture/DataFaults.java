package torture;

import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.Stream;

/// Faults of the data of a member, which is stopped unless a method allows otherwise.
final class DataFaults {

  private static final int DAMAGED_BYTES = 64;

  private DataFaults() {}

  /// Deletes a data folder.
  static void delete(Path folder) {
    try (Stream<Path> all = Files.walk(folder)) {
      for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(path);
      }
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  /// Deletes the files `*.log` below a directory, in which a member may be running.
  ///
  /// @return their number
  static int deleteLogs(File directory) {
    int count = 0;
    for (File each : Objects.requireNonNullElse(directory.listFiles(), new File[0])) {
      count += each.getName().endsWith(".log") && each.delete() ? 1 : deleteLogs(each);
    }
    return count;
  }

  /// Overwrites bytes of one file of the journal or of the store.
  ///
  /// @param seed chooses the file and the bytes
  /// @return a line for the log of the run
  static String damage(Path folder, long seed) {
    var random = new Random(seed);
    Path part = folder.resolve("member").resolve(random.nextBoolean() ? "journal" : "store");
    try (Stream<Path> all = Files.walk(part)) {
      List<Path> files = all.filter(DataFaults::hasContent).sorted().toList();
      Path file = files.get(random.nextInt(files.size()));
      var bytes = new byte[DAMAGED_BYTES];
      random.nextBytes(bytes);
      try (var content = new RandomAccessFile(file.toFile(), "rw")) {
        long at = random.nextLong(content.length());
        content.seek(at);
        content.write(bytes, 0, (int) Math.min(bytes.length, content.length() - at));
        return "          %s is damaged at byte %d".formatted(folder.relativize(file), at);
      }
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  /// A damaged `id` of the journal needs no repair.
  private static boolean hasContent(Path file) {
    return Files.isRegularFile(file) && !file.endsWith("id") && file.toFile().length() > 0;
  }
}
