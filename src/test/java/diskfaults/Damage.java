package diskfaults;

import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import sampo.storage.Directories;

/// An act of another program on some files of a member.
///
/// @param name that of a file, a suffix such as `*.log`, or a directory
/// @param directory null unless the files are all that a directory has
record Damage(Act act, String name, List<Path> files, @Nullable Path directory) {

  /// The words of a member for files that it cannot use.
  static final Pattern CAUSE =
      Pattern.compile(
          "is damaged|is missing|is lost|are lost|is not the last one|has no file"
              + "|was moved, replaced or deleted|another program has changed the file");

  enum Act {
    REMOVE,
    EMPTY,
    SHORTEN,
    /// An older copy takes the place of a file or a directory.
    REPLACE
  }

  /// All possible damages of the directory `member`.
  static Map<Fault, Damage> all(Path member) throws IOException {
    var all = new HashMap<Fault, Damage>();
    var counts = new HashMap<String, Integer>();
    for (Act act : Act.values()) {
      for (Damage damage : all(member, act)) {
        String file = damage.name.replaceAll("\\d+", "N");
        int ordinal = counts.merge(act + file, 1, Integer::sum) - 1;
        all.put(new Fault(act.name(), file, ordinal, false), damage);
      }
    }
    return all;
  }

  private static List<Damage> all(Path member, Act act) throws IOException {
    var all = new ArrayList<Damage>();
    var bySuffix = new TreeMap<String, List<Path>>();
    List<Path> files = filesBelow(member);
    for (Path file : files) {
      String name = file.getFileName().toString();
      String kind = name.replaceAll("^.*\\.", "*.").replaceAll("-.*\\d.*", "-*");
      bySuffix.computeIfAbsent(kind, _ -> new ArrayList<>()).add(file);
    }
    bySuffix.values().removeIf(set -> set.size() == 1);
    bySuffix.forEach((kind, set) -> all.add(new Damage(act, kind, set, null)));
    all.add(
        new Damage(
            act, "./*", files.stream().filter(f -> member.equals(f.getParent())).toList(), null));
    for (Path each : files.stream().map(Path::getParent).distinct().toList()) {
      if (!each.equals(member)) {
        all.add(new Damage(act, member.relativize(each) + "/", filesBelow(each), each));
      }
    }
    files.forEach(
        file -> all.add(new Damage(act, "" + member.relativize(file), List.of(file), null)));
    return all;
  }

  private static List<Path> filesBelow(Path directory) throws IOException {
    var files = new ArrayList<Path>();
    for (Path entry : Directories.list(directory).stream().sorted().toList()) {
      files.addAll(Files.isDirectory(entry) ? filesBelow(entry) : List.of(entry));
    }
    return files;
  }

  /// @param older an earlier copy of the directory `member`
  void apply(Path member, Path older) throws IOException {
    if (directory != null && (act == Act.REMOVE || act == Act.REPLACE)) {
      // In one step, because a running member may be creating files there.
      Path removed = older.resolveSibling("removed");
      Copies.delete(removed);
      if (directory.toFile().renameTo(removed.toFile()) && act == Act.REPLACE) {
        Path copy = older.resolveSibling("copy");
        Copies.replace(copy, older.resolve(member.relativize(directory)));
        var _ = copy.toFile().renameTo(directory.toFile());
      }
    } else {
      for (Path file : files) {
        try {
          applyTo(file, older.resolve(member.relativize(file)));
        } catch (NoSuchFileException _) {
          // A running member has deleted it, or the older copy lacks it.
        }
      }
    }
  }

  private void applyTo(Path file, Path older) throws IOException {
    switch (act) {
      case REMOVE -> Files.deleteIfExists(file);
      case EMPTY -> cut(file, 0);
      case SHORTEN -> cut(file, usedBytes(file) / 2);
      case REPLACE -> Files.write(file, Files.readAllBytes(older), WRITE, TRUNCATE_EXISTING);
    }
  }

  /// The native LevelDB lengthens its files with zeros ahead of its writes.
  private static int usedBytes(Path file) throws IOException {
    byte[] content = Files.readAllBytes(file);
    int used = content.length;
    while (used > 0 && content[used - 1] == 0) {
      used--;
    }
    return used;
  }

  private static void cut(Path file, long length) throws IOException {
    try (var open = FileChannel.open(file, WRITE)) {
      open.truncate(length);
    }
  }
}
