package sampo.storage;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.iq80.leveldb.impl.Filename;

/// One listing of the directory of a LevelDB database: its files of each kind, by their numbers.
record DatabaseFiles(
    boolean hasCurrent,
    NavigableMap<Long, Path> manifests,
    NavigableMap<Long, Path> logs,
    NavigableMap<Long, Path> tables) {

  /// The file that names the manifest. LevelDB creates it first, and never deletes it.
  static final String CURRENT = "CURRENT";

  /// The manifest with which both libraries begin a database.
  static final String FIRST_MANIFEST = Filename.descriptorFileName(1);

  private static final Pattern NUMBERED =
      Pattern.compile("MANIFEST-(\\d{1,18})|(\\d{1,18})\\.(log|sst)");

  static DatabaseFiles in(Path directory) throws IOException {
    var names = Directories.list(directory);
    var found =
        new DatabaseFiles(
            names.contains(directory.resolve(CURRENT)),
            new TreeMap<>(),
            new TreeMap<>(),
            new TreeMap<>());
    for (Path file : names) {
      Matcher name = NUMBERED.matcher(RecordLog.inAsciiDigits(file.getFileName().toString()));
      if (!name.matches()) {
        continue;
      }
      if (name.group(1) != null) {
        found.manifests.put(Long.valueOf(name.group(1)), file);
      } else {
        var kind = name.group(3).equals("log") ? found.logs : found.tables;
        kind.put(Long.valueOf(name.group(2)), file);
      }
    }
    return found;
  }

  /// The manifest that [#CURRENT] names. It may not exist.
  ///
  /// On Windows, LevelDB in Java overwrites that file in place once a new manifest is complete. A
  /// crash then leaves it empty, which stands for the newest manifest.
  ///
  /// @throws CorruptFile if that file is missing, or names none
  static Path currentManifest(Path directory) throws IOException {
    Path current = directory.resolve(CURRENT);
    try {
      var name = new String(Files.readAllBytes(current), StandardCharsets.US_ASCII);
      if (name.isEmpty() && Directories.isOnWindows(directory)) {
        var newest = in(directory).manifests().lastEntry();
        if (newest != null) {
          return newest.getValue();
        }
      }
      if (!name.matches("MANIFEST-\\d+\n")) {
        throw new CorruptFile(current, "names no manifest");
      }
      return directory.resolve(name.strip());
    } catch (NoSuchFileException _) {
      throw CorruptFile.missing(current);
    }
  }

  /// Whether LevelDB would begin anew here, and delete files that may have rows.
  boolean hasLostCurrent() {
    return !hasCurrent && !(logs.isEmpty() && tables.isEmpty());
  }

  /// A number above those of all files.
  long freeNumber() {
    return 1 + Math.max(highest(manifests), Math.max(highest(logs), highest(tables)));
  }

  private static long highest(NavigableMap<Long, Path> files) {
    return files.isEmpty() ? 0 : files.lastKey();
  }
}
