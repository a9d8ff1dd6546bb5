package compatibility;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import build.Modules;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import process.fixture.Folders;
import process.fixture.Processes;
import process.fixture.ReleasedJar;

/// Runs the last release's own tests of the public classes and of the commands against today's
/// classes and program. This class finds a call or a command that keeps its name and changes what
/// it does, because today's tests change with it.
///
/// 1. It takes the sources and documents of the release from git, and gives them today's `ops`.
/// 2. It applies [#DIFFERENCES], which changes the expectations of corrected wrong results, and the
///    calls of changed classes that are not public. [MovedImports] follows those that have moved.
/// 3. It compiles the tests with the release's own fixtures and resources, so today's fixtures are
///    free to change.
/// 4. It runs the tests. All must pass.
///
/// `-Dreleased.tests=REGEX` selects classes by a part of their names. After a failure, the
/// directory that its message names has the sources and the output.
///
/// Tests of the release that are skipped are only printed: the summary of `ops/test` does not list
/// them.
@Tag("process")
@Tag("long")
final class ReleasedTestsTest {

  private static final ReleasedJar RELEASE = ReleasedJar.last();
  private static final Path DIFFERENCES = Path.of("src/test/resources/released-tests.patch");

  /// Their tests, fixtures and settings are compiled together with those of `src/test`. Releases up
  /// to 0.6.0 have only the first two.
  private static final List<String> MODULES = List.of("client", "pekko", "core", "member", "cli");

  /// Their subpackages test classes that are not public.
  private static final List<String> PACKAGES =
      List.of(
          "sampo/cli",
          "sampo/client",
          "sampo/cluster",
          "sampo/junit",
          "sampo/pekko",
          "sampo/pekko/ask",
          "sampo/pekko/state");

  /// The first fails for each flag that was added since the release; [NamesTest] guards the
  /// released ones. The others test the files and class files of the release's own build.
  private static final List<String> OMITTED =
      List.of(
          "sampo.cli.ReferenceTest",
          "sampo.client.NamedClassesTest",
          "sampo.client.WithoutPekkoTest");

  private static final String RUNNER = "src/test/java/compatibility/ReleasedTestRunner.java";

  private static final int JVMS = Integer.getInteger("released.jvms", 2);

  private static final Path JDK = Path.of(System.getProperty("java.home"), "bin");
  private static final Path AOT_CACHE = Path.of("target", "members.aot");

  /// The released tests keep Unix sockets below it.
  private final Path directory = Folders.createShort();

  private final Path sources = directory.resolve("src/test/java");
  private final Path compiled = directory.resolve("target/test-classes");

  ReleasedTestsTest() throws IOException {}

  @Test
  @Timeout(value = 60, unit = TimeUnit.MINUTES)
  void theTestsOfTheLastReleasePass() throws Exception {
    var commit = List.of("git", "cat-file", "-e", RELEASE.commit() + "^{commit}");
    if (Processes.run(Map.of(), "", commit).exitCode() != 0) {
      Folders.delete(directory);
      Assumptions.abort("this clone has no commit " + RELEASE.commit());
    }
    extract();
    MovedImports.follow(sources);
    var files = sourceFiles();
    compile(files);
    var wanted = Pattern.compile(System.getProperty("released.tests", "")).asPredicate();
    var tests =
        files.stream()
            .map(this::className)
            .filter(name -> name.endsWith("Test") && !OMITTED.contains(name))
            .filter(wanted)
            .toList();
    var results = run(tests);
    long passed = results.stream().filter(line -> line.startsWith("SUCCESSFUL")).count();
    System.out.printf(
        "figure: %d tests in %d classes of the last release pass%n", passed, tests.size());
    results.stream().filter(line -> line.startsWith("ABORTED")).forEach(System.out::println);
    assertThat(results)
        .as("fix a difference, or correct the test in %s; see %s", DIFFERENCES, directory)
        .filteredOn(line -> line.startsWith("FAILED"))
        .isEmpty();
    assertThat(passed).isPositive();
    Folders.delete(directory);
  }

  private void extract() throws IOException {
    Path archive = directory.resolve("source.tar");
    succeed("git", "archive", "--output=" + archive, RELEASE.commit());
    succeed("cp", "-a", "ops", directory.toString());
    succeed("tar", "-xf", archive.toString(), "-C", directory.toString(), "--exclude=ops");
    succeed("git", "-C", directory.toString(), "init", "--quiet");
    succeed(
        "git",
        "-C",
        directory.toString(),
        "apply",
        "--allow-empty",
        DIFFERENCES.toAbsolutePath().toString());
    for (String module : MODULES) {
      Path tests = directory.resolve("modules", module, "src/test");
      if (Files.exists(tests)) {
        succeed("cp", "-a", tests.toString(), directory + "/src");
      }
    }
    Files.createDirectories(directory.resolve("target/surefire"));
    Files.createSymbolicLink(directory.resolve(AOT_CACHE), AOT_CACHE.toAbsolutePath());
    succeed("cp", "-a", directory.resolve("src/test/resources").toString(), compiled.toString());
  }

  /// The files of the packages, and the tests of members that run commands.
  private List<Path> sourceFiles() throws IOException {
    var files = new ArrayList<Path>();
    for (String name : PACKAGES) {
      files.addAll(sourceFiles(name, ""));
    }
    files.addAll(sourceFiles("process", "Program.client()"));
    return files;
  }

  private List<Path> sourceFiles(String name, String text) throws IOException {
    var found = new ArrayList<Path>();
    try (Stream<Path> files = Files.list(sources.resolve(name))) {
      for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
        if (Files.readString(file).contains(text)) {
          found.add(file);
        }
      }
    }
    return found;
  }

  private String className(Path test) {
    return sources.relativize(test).toString().replace(".java", "").replace('/', '.');
  }

  private void compile(List<Path> files) throws IOException {
    var words =
        new ArrayList<>(List.of(JDK.resolve("javac").toString(), "-J-XX:TieredStopAtLevel=1"));
    words.addAll(List.of("-proc:none", "-parameters", "-nowarn", "-d", compiled.toString()));
    words.addAll(List.of("-cp", classPath(), "-sourcepath", sources.toString()));
    words.add(RUNNER);
    serviceProviders().forEach(file -> words.add(file.toString()));
    files.forEach(file -> words.add(file.toString()));
    succeed(words.toArray(String[]::new));
  }

  /// JUnit loads these classes by their names, so the compiler does not find them from the tests.
  private List<Path> serviceProviders() throws IOException {
    var names = new ArrayList<String>();
    try (Stream<Path> services = Files.list(compiled.resolve("META-INF/services"))) {
      for (Path service : services.toList()) {
        names.addAll(Files.readAllLines(service));
      }
    }
    return names.stream().map(name -> sources.resolve(name.replace('.', '/') + ".java")).toList();
  }

  private String classPath() {
    var today =
        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
            .filter(entry -> !Modules.hasTests(entry));
    return Stream.concat(Stream.of(compiled.toString()), today)
        .collect(joining(File.pathSeparator));
  }

  private List<String> run(List<String> tests) throws IOException, InterruptedException {
    Path results = directory.resolve("results.txt");
    var jvms = new ArrayList<Process>();
    try {
      for (int i = 0; i < Math.min(JVMS, tests.size()); i++) {
        var words = runner(results);
        IntStream.iterate(i, next -> next < tests.size(), next -> next + JVMS)
            .forEach(next -> words.add(tests.get(next)));
        var log = directory.resolve("output-" + i + ".log").toFile();
        var builder = new ProcessBuilder(words).directory(directory.toFile());
        jvms.add(builder.redirectErrorStream(true).redirectOutput(log).start());
      }
      for (var jvm : jvms) {
        assertThat(jvm.waitFor()).as("the exit code of a JVM; see %s", directory).isZero();
      }
    } finally {
      jvms.forEach(Process::destroy);
    }
    return Files.readAllLines(results);
  }

  private List<String> runner(Path results) {
    var words = new ArrayList<>(List.of(JDK.resolve("java").toString(), "-ea"));
    words.addAll(List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
    words.addAll(
        List.of("--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow"));
    words.add("-Djava.io.tmpdir=" + directory.resolve("target/surefire"));
    System.getProperties().stringPropertyNames().stream()
        .filter(name -> name.startsWith("process."))
        .forEach(name -> words.add("-D" + name + "=" + System.getProperty(name)));
    words.addAll(List.of("-cp", classPath()));
    words.addAll(List.of(ReleasedTestRunner.class.getName(), results.toString()));
    return words;
  }

  private static void succeed(String... words) {
    var result = Processes.run(Map.of(), "", List.of(words), Duration.ofMinutes(10));
    assertThat(result.exitCode()).as("%s: %s", words[0], result).isZero();
  }
}
