package architecture;

import static org.assertj.core.api.Assertions.assertThat;

import build.Modules;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/// All source files follow the rules of [Tidy].
final class TidyTest {
  private static final Path TEST = Path.of("src", "test", "java");

  /// The tests that may sleep: one paces its requests, and nothing tells the other when remoting
  /// has closed a connection. Neither fails if its pause is too short.
  private static final Set<Path> MAY_SLEEP =
      Set.of(
          TEST.resolve("attack/DiskTest.java"), TEST.resolve("sampo/client/SampoClientTest.java"));

  /// The classes that turn the texts of libraries and of the operating system into types.
  private static final Set<String> READERS_OF_FOREIGN_TEXTS =
      Set.of(
          "GrpcErrors",
          "SystemError",
          "IoFailure",
          "HandshakeFailure",
          "YamlProblems",
          "ProcessMetrics");

  private static List<Source> main = List.of();
  private static List<Source> test = List.of();

  @BeforeAll
  static void parse() throws IOException {
    main = Source.below(withTooling(Modules.MAIN_SOURCES, "src/main/java"));
    test = Source.below(withTooling(Modules.TEST_SOURCES, "src/test/java"));
  }

  private static List<Path> withTooling(List<Path> roots, String path) {
    return Stream.concat(roots.stream(), Stream.of(Path.of("modules/tooling", path))).toList();
  }

  @Test
  void filesAreShort() {
    assertThat(everywhere(Tidy::longFile)).isEmpty();
  }

  @Test
  void linesAreShort() {
    assertThat(everywhere(Tidy::longLines)).isEmpty();
  }

  @Test
  void methodsAreShort() {
    assertThat(everywhere(Tidy::longMethods)).isEmpty();
  }

  @Test
  void classNamesSayWhatTheClassesAreFor() {
    assertThat(everywhere(Tidy::emptyNames)).isEmpty();
  }

  @Test
  void noFileHasMarkersOfUnfinishedWork() {
    assertThat(everywhere(Tidy::markersOfUnfinishedWork)).isEmpty();
  }

  @Test
  void sentencesHaveNounsAsSubjects() {
    assertThat(everywhere(Tidy::clausesAsSubjects)).isEmpty();
  }

  /// A text changes with its release and with the locale.
  @Test
  void nothingDecidesByTheTextOfAFailure() {
    assertThat(
            main.stream()
                .filter(source ->
                    READERS_OF_FOREIGN_TEXTS.stream()
                        .noneMatch(name -> source.path().endsWith(name + ".java")))
                .flatMap(source -> Tidy.decisionsFromProse(source).stream()))
        .isEmpty();
  }

  /// The texts are English, where "2.000 ms" is a thousand times less than in German.
  @Test
  void numbersDoNotFollowTheLocale() {
    assertThat(main.stream().flatMap(source -> Tidy.numbersInTheDefaultLocale(source).stream()))
        .isEmpty();
  }

  @Test
  void testsAwaitAndNeverSleep() {
    assertThat(
            test.stream()
                .filter(source -> !MAY_SLEEP.contains(source.path()))
                .flatMap(source -> Tidy.sleeps(source).stream()))
        .isEmpty();
  }

  /// Otherwise they would run beside the unit tests, and take their processors.
  @Test
  void testsWithProcessesHaveTheirTag() {
    assertThat(
            test.stream()
                .filter(source ->
                    source.path().toString().matches(".*/java/(process|attack)/\\w+Test.java"))
                .filter(source -> !source.text().contains("@Tag(\"process\")")))
        .isEmpty();
  }

  /// A test is skipped only for something that the machine lacks.
  @Test
  void noTestIsDisabled() {
    assertThat(
            test.stream()
                .filter(source -> source.text().contains("@" + "Disabled"))
                .map(Source::path))
        .isEmpty();
  }

  /// Surefire would also ignore a JVM that it kills for a timeout, whose test reports no result.
  @Test
  void noPomIgnoresFailedTests() throws IOException {
    try (var poms = Files.find(Path.of("modules"), 2, (file, _) -> file.endsWith("pom.xml"))) {
      for (Path pom : Stream.concat(Stream.of(Path.of("pom.xml")), poms).toList()) {
        assertThat(Files.readString(pom)).as("%s", pom).doesNotContain("failure.ignore");
      }
    }
  }

  /// A package of both trees needs one description only.
  @Test
  void everyPackageIsDescribed() {
    Set<Path> described = packages(path -> path.endsWith("package-info.java"));
    assertThat(packages(path -> !path.toString().contains(Source.ANCHOR))).isSubsetOf(described);
  }

  private static Set<Path> packages(Predicate<Path> file) {
    return Stream.of(main, test)
        .flatMap(List::stream)
        .map(Source::path)
        .filter(file)
        .map(TidyTest::packageOf)
        .collect(Collectors.toSet());
  }

  private static Path packageOf(Path file) {
    return Path.of(file.getParent().toString().replaceFirst(".*?src/(main|test)/java/", ""));
  }

  private static Stream<String> everywhere(Function<Source, List<String>> rule) {
    return Stream.of(main, test).flatMap(List::stream).flatMap(s -> rule.apply(s).stream());
  }

  /// Tests of the rules themselves.
  @Nested
  final class Finds {

    @Test
    void theSourcesOfThisBuild() {
      assertThat(main).isNotEmpty();
      assertThat(test).anyMatch(source -> Files.exists(source.path()));
    }

    @Test
    void aFileOfOneLineTooMany() {
      assertThat(Tidy.longFile(source("int a;\n".repeat(400)))).isEmpty();
      assertThat(Tidy.longFile(source("int a;\n".repeat(401)))).hasSize(1);
    }

    @Test
    void noLongFileWhereOnlyImportsAndCommentsAreLong() {
      String text = "import a.B;\n".repeat(400) + "/// A.\n\n".repeat(400) + "class A {}\n";
      assertThat(Tidy.longFile(source(text))).isEmpty();
    }

    @Test
    void sentencesThatBeginWithAClause() {
      assertThat(Tidy.clausesAsSubjects(source("  /// Wh" + "o waits for an answer."))).hasSize(1);
      assertThat(Tidy.clausesAsSubjects(source("/// Whole messages."))).isEmpty();
    }

    @Test
    void aLineOfOneColumnTooMany() {
      assertThat(Tidy.longLines(source("//" + "é".repeat(98)))).isEmpty();
      assertThat(Tidy.longLines(source("//" + "é".repeat(99))))
          .containsExactly(at(1, "more than 100 columns"));
    }

    @Test
    void aMethodOfOneLineTooMany() {
      assertThat(Tidy.longMethods(source("class A {\n  void f() {" + "\n".repeat(39) + "}\n}")))
          .isEmpty();
      assertThat(Tidy.longMethods(source("class A {\n  void f() {" + "\n".repeat(40) + "}\n}")))
          .containsExactly(at(2, "f is over 40 lines"));
    }

    @Test
    void classNamesThatSayNothing() {
      String kinds = "class StoreImpl {} class A { record LogManager() {} } enum TextUtil {}";
      assertThat(Tidy.emptyNames(source(kinds))).hasSize(3);
      assertThat(Tidy.emptyNames(source("class Implied {} interface Store {}"))).isEmpty();
    }

    @Test
    void markersOfUnfinishedWork() {
      assertThat(Tidy.markersOfUnfinishedWork(source("// TO" + "DO: later"))).hasSize(1);
      assertThat(Tidy.markersOfUnfinishedWork(source("// mastodons"))).isEmpty();
    }

    @Test
    void sleepsOfEveryKind() {
      String body = "Thread.sleep(1); TimeUnit.DAYS.sleep(1); sleep(1); run(Thread::sleep);";
      assertThat(Tidy.sleeps(source("class A { void f() { " + body + " } }"))).hasSize(4);
      assertThat(Tidy.sleeps(source("class A { void f() { asleep(); time.sleep(d); } }")))
          .isEmpty();
      assertThat(Tidy.sleeps(source("class A { void f() { sleepUninterruptibly(d); } }")))
          .hasSize(1);
    }

    @Test
    void sleepsInDisguise() {
      String text = "class A { void f() { await().until(() -> true); LockSupport.parkNanos(1); } }";
      assertThat(Tidy.sleeps(source(text))).hasSize(1);
      assertThat(Tidy.sleeps(Source.parse(Path.of("ATest.java"), text))).hasSize(2);
    }

    @Test
    void decisionsByTheTextOfAFailure() {
      String text =
          """
          class A {
            boolean f(Exception e) { return e.getMessage().contains("full"); }
            boolean g(Status s) { var why = "" + s.getDescription(); return FULL.equals(why); }
            int h(Exception e) { return switch (e.getMessage()) { default -> 0; }; }
            boolean isNew(Exception e) { return e.getMessage().equals(last); }
            boolean other(String why) { return why.contains("full"); }
          }
          """;
      assertThat(Tidy.decisionsFromProse(source(text)))
          .map(found -> found.split(":", -1)[1])
          .containsExactly("2", "3", "4");
    }

    @Test
    void decisionsByWordsOfAnyOrigin() {
      String text =
          """
          class A {
            static final String BEFORE = " desc = ";
            boolean f(String why) { return why.matches(".*no name matching.*"); }
            int g(String reason) { return reason.indexOf(BEFORE); }
            boolean h(String all) { return all.contains("NotSslRecordException"); }
            boolean i(Exception e) { return Reasons.ofRootCause(e).contains("alert"); }
            boolean j(YamlError e) { return e.getProblem().contains("(TAB)"); }
            boolean syntax(String line) { return line.startsWith("GET /health"); }
          }
          """;
      assertThat(Tidy.decisionsFromProse(source(text)))
          .map(found -> found.split(":", -1)[1])
          .containsExactly("3", "4", "5", "6", "7");
    }

    private static Source source(String text) {
      return Source.parse(Path.of("A.java"), text);
    }

    private static String at(int line, String what) {
      return "A.java:" + line + ": " + what;
    }
  }
}
