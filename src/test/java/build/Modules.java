package build;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// The directories of the modules that have sources, for tests that read sources or class files.
public final class Modules {

  /// The root has the sources of `core`, and the classes of `server`.
  private static final List<Path> ROOTS =
      Stream.concat(
              Stream.of(Path.of("")),
              Stream.of("core", "member", "cli", "packaging", "server", "client", "pekko", "spring")
                  .map(name -> Path.of("modules", name)))
          .toList();

  public static final List<Path> MAIN_SOURCES = all("src/main/java");
  public static final List<Path> TEST_SOURCES = all("src/test/java");
  public static final List<Path> CLASSES = all("target/classes");
  public static final List<Path> TEST_CLASSES = all("target/test-classes");

  private Modules() {}

  private static List<Path> all(String path) {
    return ROOTS.stream().map(root -> root.resolve(path)).filter(Files::exists).toList();
  }

  /// A file or directory of the first module that has it, such as `src/main/java/sampo/client`.
  public static Path find(String path) {
    return all(path).stream()
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException("no module has " + path));
  }

  /// Whether an entry of a class path has tests or their fixtures, as a directory or as a jar.
  public static boolean hasTests(String entry) {
    return Path.of(entry).endsWith("test-classes") || entry.endsWith("-tests.jar");
  }

  /// Whether an entry of a class path is the jar of a library.
  public static boolean isLibrary(String entry) {
    var path = Path.of(entry).toAbsolutePath();
    return entry.endsWith(".jar") && !path.startsWith(Path.of("modules").toAbsolutePath());
  }
}
