package runner;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/// Finds the one module that has all classes of a `-Dtest`, so that Maven need not build the
/// modules after it. In doubt there is none, and Maven builds all.
final class NamedModule {

  /// A class, with or without its package, a nested class and methods. Patterns do not match.
  private static final Pattern NAME = Pattern.compile("(?:[a-z]\\w*[./])*([A-Z]\\w*)(?:[$#].*)?");

  private static final String TESTS = "src/test/java";

  private NamedModule() {}

  /// @param names the value of `-Dtest`
  /// @return the name of its directory below `modules`; empty also for the tests in `src/test`
  static Optional<String> of(Path checkout, String names) {
    var modules = new HashSet<Path>();
    for (String name : names.split(",", -1)) {
      var type = NAME.matcher(name.strip());
      Set<Path> found = type.matches() ? modulesWith(checkout, type.group(1) + ".java") : Set.of();
      if (found.isEmpty()) {
        return Optional.empty();
      }
      modules.addAll(found);
    }
    return modules.size() == 1 && !modules.contains(checkout)
        ? Optional.of(modules.iterator().next().getFileName().toString())
        : Optional.empty();
  }

  /// Rejects a misspelled class before anything is built.
  ///
  /// @throws IllegalArgumentException with a message for the user
  static void requireKnown(Path checkout, String names) {
    for (String name : names.split(",", -1)) {
      var type = NAME.matcher(name.strip());
      if (type.matches() && modulesWith(checkout, type.group(1) + ".java").isEmpty()) {
        throw new IllegalArgumentException(
            "no module has a test class %s: check the name after -Dtest=".formatted(type.group(1)));
      }
    }
  }

  /// The options of Maven for a module and those that it needs.
  static List<String> options(String module) {
    return List.of("-pl", "modules/" + module, "-am");
  }

  private static Set<Path> modulesWith(Path checkout, String file) {
    var found = new HashSet<Path>();
    try (var modules = Files.newDirectoryStream(checkout.resolve("modules"))) {
      var all = new HashSet<>(Set.of(checkout));
      modules.forEach(all::add);
      for (Path module : all) {
        if (has(module.resolve(TESTS), file)) {
          found.add(module);
        }
      }
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
    return found;
  }

  private static boolean has(Path sources, String file) throws IOException {
    if (!Files.isDirectory(sources)) {
      return false;
    }
    try (var files = Files.walk(sources)) {
      return files.anyMatch(path -> path.endsWith(file));
    }
  }
}
