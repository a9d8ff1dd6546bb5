package architecture;

import static org.assertj.core.api.Assertions.assertThat;

import build.Modules;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// `docs/reference/compatibility.md` promises all public classes of some packages. So a class that
/// is public only because another package of Sampo or a library needs it belongs elsewhere.
final class PromisedClassesTest {

  private static final Pattern PACKAGE = Pattern.compile("`(sampo(?:\\.\\w+)+)\\.\\*`");
  private static final Pattern LINK = Pattern.compile("\\[(\\w+)]");

  private static List<String> promisedPackages() throws IOException {
    return PACKAGE
        .matcher(Files.readString(Path.of("docs", "reference", "compatibility.md")))
        .results()
        .map(found -> found.group(1))
        .filter(name -> !name.startsWith("sampo.etcd."))
        .toList();
  }

  private static Set<String> publicClasses(String name) throws IOException {
    try (Stream<Path> files =
        Files.list(Modules.find("target/classes/" + name.replace('.', '/')))) {
      return files
          .map(file -> file.getFileName().toString())
          .filter(file -> file.endsWith(".class") && !file.contains("$") && !file.contains("-"))
          .map(file -> file.substring(0, file.indexOf('.')))
          .filter(type -> isPublic(name + "." + type) && !isInternal(name, type))
          .collect(Collectors.toCollection(TreeSet::new));
    }
  }

  /// A class that was released as public, but is not for applications, is marked so.
  private static boolean isInternal(String name, String type) {
    try {
      var source = Modules.find("src/main/java/" + name.replace('.', '/')).resolve(type + ".java");
      return Files.readAllLines(source).contains("@InternalApi");
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  private static boolean isPublic(String type) {
    try {
      var loader = PromisedClassesTest.class.getClassLoader();
      return Modifier.isPublic(Class.forName(type, false, loader).getModifiers());
    } catch (ClassNotFoundException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  /// A class that applications shall use is in the description of its package.
  @Test
  void promisedPackagesHaveOnlyPublicClassesForApplications() throws IOException {
    assertThat(promisedPackages()).contains("sampo.client", "sampo.pekko");
    for (var name : promisedPackages()) {
      var folder = Modules.find("src/main/java/" + name.replace('.', '/'));
      var described =
          LINK.matcher(Files.readString(folder.resolve("package-info.java")))
              .results()
              .map(link -> link.group(1))
              .collect(Collectors.toSet());
      assertThat(described).as("the description of " + name).containsAll(publicClasses(name));
    }
  }
}
