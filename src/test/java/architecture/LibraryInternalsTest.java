package architecture;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.commons.support.AnnotationSupport.findAnnotatedMethods;
import static org.junit.platform.commons.support.AnnotationSupport.findRepeatableAnnotations;

import build.Modules;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.platform.commons.annotation.Testable;
import org.junit.platform.commons.support.HierarchyTraversalMode;

/// Each use of a library's internals is in the table of `library-internals.md`, with a test of the
/// gate. Classes are found by their simple names, in `src` and in the sources of modules.
final class LibraryInternalsTest {

  private static final Pattern NAME = Pattern.compile("`(?:\\w+\\.)*([A-Z]\\w+)`");
  private static final Pattern PACKAGE = Pattern.compile("(?m)^package ([\\w.]+);");

  /// The uses that the text of a class shows. Those of names, formats and behavior do not.
  private static final Pattern INTERNALS =
      Pattern.compile(
          """
          import\\ (io.grpc|io.netty|org.apache.pekko|org.iq80|org.fusesource)[\\w.]*
            \\.(internal\\.|impl\\.|artery\\.|Internal(?!Api)
              |\\w*ActorRefProvider|PromiseActorRef|ActorRefWithCell)
          | \\.setAccessible\\( | \\.privateLookupIn\\( | "sun\\.\\w+\\.
          """,
          Pattern.COMMENTS);

  private static final List<Row> ROWS = new ArrayList<>();
  private static final List<Path> MAIN = new ArrayList<>();
  private static final List<Path> TESTS = new ArrayList<>();

  private record Row(List<String> classes, List<String> tests) {}

  @BeforeAll
  static void read() throws IOException {
    Files.readAllLines(Path.of("src/test/java/architecture/library-internals.md")).stream()
        .dropWhile(line -> !line.startsWith("|---"))
        .skip(1)
        .takeWhile(line -> line.startsWith("|"))
        .map(line -> line.split("\\|", -1))
        .forEach(cells -> ROWS.add(new Row(namesIn(cells[2]), namesIn(cells[4]))));
    for (Path root : Modules.MAIN_SOURCES) {
      MAIN.addAll(sourcesBelow(root));
    }
    for (Path root : Modules.TEST_SOURCES) {
      TESTS.addAll(sourcesBelow(root));
    }
    TESTS.addAll(sourcesBelow(Path.of("src/test/go/clients")));
  }

  @Test
  void eachRowNamesClassesThatExist() {
    assertThat(ROWS).isNotEmpty().noneMatch(row -> row.classes.isEmpty());
    assertThat(namedClasses().filter(name -> filesOf(name, MAIN).findAny().isEmpty())).isEmpty();
  }

  @Test
  void eachRowNamesTestsAndAllAreInTheGate() {
    assertThat(ROWS).isNotEmpty().noneMatch(row -> row.tests.isEmpty());
    assertThat(ROWS.stream().flatMap(row -> row.tests.stream()).filter(test -> !isInGate(test)))
        .as("tests that do not exist, may be skipped, or have no method in the gate")
        .isEmpty();
  }

  @Test
  void eachClassThatImportsInternalsHasARow() {
    assertThat(MAIN.stream().filter(file -> INTERNALS.matcher(text(file)).find()))
        .isNotEmpty()
        .map(file -> file.getFileName().toString().replace(".java", ""))
        .isSubsetOf(namedClasses().toList());
  }

  @ParameterizedTest
  @CsvSource({
    "'', true",
    "process smoke, true",
    "process, false",
    "slow, false",
    "long, false",
    "torture, false",
    "process smoke long, false"
  })
  void theTagsDecideWhetherATestIsInTheGate(String tags, boolean isInGate) {
    assertThat(areOfGate(List.of(tags.split(" ", -1)))).isEqualTo(isInGate);
  }

  /// As the stages of the gate select tests (`runner.Stage`).
  private static boolean areOfGate(List<String> tags) {
    return Collections.disjoint(tags, Set.of("slow", "long"))
        && (tags.contains("smoke") || Collections.disjoint(tags, Set.of("process", "torture")));
  }

  private static boolean isInGate(String test) {
    if (test.startsWith("TestSmoke")) { // the gate needs no Go
      return TESTS.stream()
          .filter(file -> file.toString().endsWith("_test.go"))
          .anyMatch(file -> text(file).contains("func " + test + "("));
    }
    return filesOf(test, TESTS)
        .map(LibraryInternalsTest::text)
        .filter(text -> !text.contains("Assumptions"))
        .map(text -> classOf(test, text))
        .anyMatch(type ->
            findAnnotatedMethods(type, Testable.class, HierarchyTraversalMode.TOP_DOWN).stream()
                .anyMatch(method -> areOfGate(tagsOf(type, method))));
  }

  private static List<String> tagsOf(Class<?> type, Method method) {
    return Stream.of(type, method)
        .flatMap(element -> findRepeatableAnnotations(element, Tag.class).stream())
        .map(Tag::value)
        .toList();
  }

  private static Class<?> classOf(String name, String source) {
    String inPackage = PACKAGE.matcher(source).results().findFirst().orElseThrow().group(1);
    try {
      return Class.forName(
          inPackage + "." + name, false, LibraryInternalsTest.class.getClassLoader());
    } catch (ClassNotFoundException missing) {
      throw new AssertionError(name + " is not on the class path", missing);
    }
  }

  private static Stream<String> namedClasses() {
    return ROWS.stream().flatMap(row -> row.classes.stream());
  }

  private static List<String> namesIn(String cell) {
    return NAME.matcher(cell).results().map(name -> name.group(1)).toList();
  }

  private static Stream<Path> filesOf(String name, List<Path> files) {
    return files.stream().filter(file -> file.endsWith(name + ".java"));
  }

  private static List<Path> sourcesBelow(Path root) throws IOException {
    try (var files = Files.walk(root)) {
      return files.filter(file -> file.toString().matches(".*\\.(java|go)")).toList();
    }
  }

  private static String text(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }
}
