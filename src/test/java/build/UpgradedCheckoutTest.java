package build;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import process.fixture.Processes;
import process.fixture.ReleasedJar;

/// After `git pull`, `target` still has the caches, classes and resources of a release. Maven must
/// build today's program there, without `mvn clean`. 0.6.0 is the last release that built the whole
/// server into `target/classes`.
@Tag("process")
@Tag("long")
final class UpgradedCheckoutTest {

  private static final byte[] STALE = "of an earlier release".getBytes(UTF_8);

  @TempDir Path checkout;

  @Test
  @Timeout(value = 60, unit = TimeUnit.MINUTES)
  void theBuildOfAnEarlierReleaseHidesNoFileOfToday() throws IOException {
    String release = ReleasedJar.V0_6_0.commit();
    assumeTrue(
        run("git", "cat-file", "-e", release + "^{commit}").exitCode() == 0,
        "this clone has no commit " + release);
    succeed("git", "clone", "--quiet", "--shared", "--no-checkout", ".", checkout.toString());
    succeed("git", "-C", checkout.toString(), "checkout", "--quiet", release);
    build();
    var resources = markAsStale(checkout.resolve("target/classes"));
    assertThat(resources).contains("application.conf");

    succeed("git", "-C", checkout.toString(), "rm", "-r", "--quiet", ".");
    copyWorkingTree();
    build();

    // The tests and the tools in ops/dev have this directory on their class path.
    assertThat(checkout.resolve("target/classes/application.conf")).doesNotExist();
    try (var jar = FileSystems.newFileSystem(checkout.resolve("target/sampo.jar"))) {
      assertThat(jar.getPath("application.conf")).exists();
      assertThat(resources.stream().map(jar::getPath).filter(Files::exists))
          .allSatisfy(
              file -> assertThat(Files.readAllBytes(file)).as("%s", file).isNotEqualTo(STALE));
    }
  }

  /// Gives each resource a content that today's does not have, and returns their names.
  private static List<String> markAsStale(Path directory) throws IOException {
    try (var all = Files.walk(directory)) {
      var files =
          all.filter(file -> Files.isRegularFile(file) && !file.toString().endsWith(".class"))
              .toList();
      for (Path file : files) {
        Files.write(file, STALE);
      }
      return files.stream().map(file -> directory.relativize(file).toString()).toList();
    }
  }

  private void copyWorkingTree() throws IOException {
    String names = succeed("git", "ls-files", "-z", "--cached", "--others", "--exclude-standard");
    for (String name : names.split("\0", -1)) {
      if (!name.isEmpty() && Files.exists(Path.of(name), NOFOLLOW_LINKS)) {
        Path copy = checkout.resolve(name);
        Files.createDirectories(copy.getParent());
        Files.copy(Path.of(name), copy, NOFOLLOW_LINKS);
      }
    }
  }

  private void build() {
    String pom = "--file=" + checkout.resolve("pom.xml");
    succeed("mvn", "--batch-mode", "--quiet", pom, "-Dfast", "-Dmaven.test.skip", "package");
  }

  private static String succeed(String... words) {
    var result = run(words);
    assertThat(result.exitCode()).as("%s: %s", List.of(words), result).isZero();
    return result.out();
  }

  private static Processes.Result run(String... words) {
    return Processes.run(Map.of(), "", List.of(words), Duration.ofMinutes(30));
  }
}
