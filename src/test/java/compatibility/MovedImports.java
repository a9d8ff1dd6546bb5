package compatibility;

import build.Modules;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Makes the tests of a release name the packages that classes have today. It cannot hide the move
/// of a public class, which `ops/build/PublicClasses.java` rejects.
final class MovedImports {

  private static final Pattern NAME =
      Pattern.compile("\\b((?:sampo|actors)(?:\\.[a-z]\\w*)*)\\.([A-Z]\\w*)");

  /// The packages of today's classes, by their simple names.
  private final Map<String, List<String>> packages;

  private final Path sources;

  private MovedImports(Path sources) throws IOException {
    this.sources = sources;
    var classes = new ArrayList<Path>();
    for (Path root : Modules.CLASSES) {
      files(root, ".class").forEach(file -> classes.add(root.relativize(file)));
    }
    this.packages =
        classes.stream()
            .collect(
                Collectors.groupingBy(
                    file -> file.getFileName().toString().replace(".class", ""),
                    Collectors.mapping(
                        file -> String.valueOf(file.getParent()).replace('/', '.'),
                        Collectors.toList())));
  }

  /// Rewrites the Java files below a directory.
  static void follow(Path sources) throws IOException {
    var moved = new MovedImports(sources);
    for (Path file : files(sources, ".java")) {
      var text = NAME.matcher(Files.readString(file));
      Files.writeString(
          file,
          text.replaceAll(
              name -> Matcher.quoteReplacement(moved.today(name.group(1), name.group(2)))));
    }
  }

  /// A class has moved if no source or class has its name, and one class has its simple name.
  private String today(String released, String simpleName) {
    var found = packages.getOrDefault(simpleName, List.of());
    var ofTests = sources.resolve(released.replace('.', '/')).resolve(simpleName + ".java");
    return (found.size() == 1 && !Files.exists(ofTests) ? found.getFirst() : released)
        + "."
        + simpleName;
  }

  private static List<Path> files(Path root, String suffix) throws IOException {
    try (Stream<Path> files = Files.walk(root)) {
      return files.filter(file -> file.toString().endsWith(suffix)).toList();
    }
  }
}
