package compatibility;

import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/// The files that a release has written, in a folder of the test resources: `NAME.zip` has the data
/// folder of a member or a backup, and `NAME.txt` says what a member finds in it.
///
/// @param folder the folder of one release
record Archive(Path folder) {

  static final Path RELEASES = Path.of("src", "test", "resources", "released");

  /// Files that a member makes anew. The first one takes 64 MiB.
  private static final Set<String> MADE_ANEW = Set.of("reserve", "native", "lock");

  /// The files of all releases, the oldest first.
  static List<Archive> all() throws IOException {
    try (Stream<Path> folders = Files.list(RELEASES)) {
      return folders.map(Archive::new).sorted(Comparator.comparingInt(Archive::number)).toList();
    }
  }

  private int number() {
    return Integer.parseInt(folder.getFileName().toString());
  }

  /// The files of a release and of the later ones.
  static List<Archive> since(int release) throws IOException {
    return all().stream().filter(each -> each.number() >= release).toList();
  }

  /// Packs a folder.
  void pack(String name, Path source) throws IOException {
    Path file = folder.resolve(name + ".zip");
    Files.deleteIfExists(file);
    try (var zip = FileSystems.newFileSystem(file, Map.of("create", "true"));
        Stream<Path> all = Files.walk(source)) {
      for (Path each : all.filter(Files::isRegularFile).sorted().toList()) {
        Path relative = source.relativize(each);
        if (Stream.of(relative.toString().split("/", -1)).noneMatch(MADE_ANEW::contains)) {
          Path copy = zip.getPath("/").resolve(relative.toString());
          Files.createDirectories(copy.getParent());
          Files.copy(each, copy);
        }
      }
    }
  }

  /// Unpacks a folder into another one, which need not exist.
  void unpack(String name, Path target) throws IOException {
    try (var zip = FileSystems.newFileSystem(folder.resolve(name + ".zip"));
        Stream<Path> all = Files.walk(zip.getPath("/"))) {
      for (Path each : all.filter(Files::isRegularFile).toList()) {
        Path copy = target.resolve(each.toString().substring(1));
        Files.createDirectories(copy.getParent());
        Files.copy(each, copy);
      }
    }
  }

  void describe(String name, List<String> lines) throws IOException {
    Files.write(folder.resolve(name + ".txt"), lines);
  }

  List<String> description(String name) throws IOException {
    return Files.readAllLines(folder.resolve(name + ".txt"));
  }
}
