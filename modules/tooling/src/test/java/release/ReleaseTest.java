package release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The steps of a release, in a small repository whose build only copies the pom. Its versions are
/// older than Sampo's, so that no real release replaces them in this file.
@Tag("slow")
final class ReleaseTest {

  private static final String POM = "<project>\n  <version>0.0.10-SNAPSHOT</version>\n</project>\n";
  private static final String OTHERS = "library v0.0.10\nlibrary 10.0.10-SNAPSHOT\n";

  private static final Release.Build COPY_POM =
      (first, _, files) ->
          Files.copy(
              first.root().resolve("pom.xml"),
              Files.createDirectory(files.resolve("maven")).resolve("sampo.pom"));

  @TempDir Path directory;
  private Checkout checkout;
  private Path result;
  private final List<String> said = new ArrayList<>();

  @BeforeEach
  void createRepository() throws IOException {
    checkout = Repositories.create(directory.resolve("a checkout"));
    result = checkout.root().resolve("target/release/0.0.10");
    write(".gitignore", "target/\n");
    write("pom.xml", POM);
    write("versions.txt", OTHERS + "Use 0.0.10-SNAPSHOT.\n");
    write("CHANGELOG.md", "# Changelog\n\n## Unreleased\n\n- New.\n\n## 0.0.9\n\n- Old.\n");
    write("docs/reference/compatibility.md", "| 0.0.8 | `abc8` |\n| 0.0.9 | `abc9` |\n");
    writeScript("ops/bench", "true");
    setTests("[ \"$1\" = --release ] && grep -q '>0.0.10<' pom.xml");
  }

  @Test
  void theTaggedCommitHasItsNumberAndTheBranchTheNextSnapshot() throws IOException {
    release("0.0.10", COPY_POM);

    assertThat(checkout.git("log", "--format=%s", "main").lines())
        .containsExactly("Begin 0.1.0-SNAPSHOT", "Release 0.0.10", "Change");
    assertThat(checkout.git("show", "v0.0.10:versions.txt")).isEqualTo(OTHERS + "Use 0.0.10.");
    assertThat(checkout.git("show", "v0.0.10:CHANGELOG.md"))
        .startsWith("# Changelog\n\n## 0.0.10\n\n- New.");
    assertThat(file("versions.txt")).hasContent(OTHERS + "Use 0.1.0-SNAPSHOT.");
    assertThat(file("CHANGELOG.md")).content().contains("## Unreleased\n\n## 0.0.10\n\n- New.");
    assertThat(checkout.git("status", "--porcelain")).isEmpty();
    assertThat(checkout.git("worktree", "list")).hasLineCount(1);
    assertThat(result.resolve("maven/sampo.pom")).content().contains(">0.0.10<");
    assertThat(new Checkout(result).output("sha256sum", "-c", "SHA256SUMS"))
        .hasLineCount(1)
        .startsWith("maven/sampo.pom: ");
  }

  @Test
  void failedTestsChangeNothingAndTheNextRunSucceeds() throws IOException {
    setTests("false");
    assertRejected("0.0.10", "tests have failed");
    setTests("true");
    release("0.0.10", COPY_POM);
    assertThat(checkout.git("log", "-1", "--format=%s", "v0.0.10^")).isEqualTo("Change");
    assertThat(result.resolve("SHA256SUMS")).exists();
  }

  @Test
  void aReleaseContinuesWithItsBuildsAndTheTreeOfItsTests() throws IOException {
    setTests("[ \"$2\" = --continue ] && ! mkdir target");
    assertRejected("0.0.10", "ops/release 0.0.10 --continue");
    assertRejected("0.0.10", "tests have failed");
    release("0.0.10 --continue", (_, _, _) -> fail("a second build"));
    assertThat(checkout.git("log", "--format=%s", "-2", "main").lines())
        .containsExactly("Begin 0.1.0-SNAPSHOT", "Release 0.0.10");
    assertThat(result.resolve("maven/sampo.pom")).content().contains(">0.0.10<");
  }

  @Test
  void anotherCommitOrVersionOrAFailedBuildIsNotContinued() throws IOException {
    setTests("! mkdir target");
    assertRejected("0.0.11", "tests have failed");
    assertRejected("0.0.10 --continue", "tests have failed");
    write("fix.txt", "");
    commit();
    assertRejected("0.0.10 --continue", "tests have failed");
    Release.Build failing = (_, second, _) -> second.output("sh", "-c", "mkdir target; false");
    assertThatThrownBy(() -> release("0.0.10", failing)).isInstanceOf(Failure.class);
    assertRejected("0.0.10 --continue", "tests have failed");
  }

  @Test
  void aFixInTheTreeOfTheTestsIsNotReleased() throws IOException {
    setTests("! mkdir target");
    assertRejected("0.0.10", "tests have failed");
    new Checkout(file("target/release/work/second")).git("commit", "--allow-empty", "-m", "Fix");
    assertRejected("0.0.10 --continue", "omit --continue");
  }

  @Test
  void aRegressionStopsTheReleaseUntilItsBenchmarkPasses() throws IOException {
    Path calls = directory.resolve("calls");
    writeScript(
        "ops/bench",
        "echo \"$*\" >>'%s'; [ \"$1\" != --against ] || ! mkdir target".formatted(calls));
    commit();
    assertRejected("0.0.10", "ops/bench --against abc9 has not passed");
    release("0.0.10 --continue", (_, _, _) -> fail("a second build"));
    assertThat(calls).hasContent("--check-perf\n--against abc9\n--against abc9");
    assertThat(checkout.git("cat-file", "tag", "v0.0.10")).doesNotContain("--skip");
  }

  @Test
  void theTagOfTheLastReleaseComesBeforeTheManual() throws IOException {
    checkout.git("tag", "v0.0.9");
    assertThat(new Sources(checkout).commitOf(Version.parse("0.0.9"))).isEqualTo("v0.0.9");
    assertThatThrownBy(() -> new Sources(checkout).commitOf(Version.parse("0.0.7")))
        .hasMessageContaining("git fetch --tags");
  }

  @Test
  void theTagSaysThatBenchmarksWereSkipped() throws IOException {
    writeScript("ops/bench", "false");
    commit();
    assertRejected("0.0.10", "ops/bench --check-perf has not passed");
    release("0.0.10 --continue --skip-benchmarks", COPY_POM);
    assertThat(checkout.git("cat-file", "tag", "v0.0.10")).contains("--skip-benchmarks");
  }

  @Test
  void theTagNamesTheTestsThatMayBeSkipped() throws IOException {
    setTests("[ \"$3\" = --may-skip=a.ATest ]");
    release("--may-skip a.ATest 0.0.10", COPY_POM);
    assertThat(checkout.git("cat-file", "tag", "v0.0.10")).contains("skipped: a.ATest");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"--continue", "1.2.0 1.3.0", "1.2.0 --may-skip", "1.2.0 --may-skip --continue"})
  void aWrongCommandLineIsRejected(String words) {
    assertThat(Request.parse(words.split(" "))).isEmpty();
  }

  @Test
  void skippedTestsAreEvidentInTheOutputTheTagAndTheFiles() throws IOException {
    writeScript("ops/bench", "false");
    setTests("false");
    release("0.0.10 --skip-tests", COPY_POM);
    assertThat(said).anyMatch(line -> line.contains("WITHOUT TESTS"));
    assertThat(checkout.git("cat-file", "tag", "v0.0.10")).contains("--skip-tests");
    assertThat(result.resolve("SHA256SUMS")).content().contains("UNTESTED");
  }

  @Test
  void aCommitDuringTheReleaseIsKeptAndNotReleased() throws IOException {
    release(
        "0.0.10",
        (first, second, files) -> {
          write("later.txt", "");
          commit();
          COPY_POM.run(first, second, files);
        });
    assertThat(checkout.git("ls-tree", "v0.0.10")).doesNotContain("later.txt");
    String advice =
        said.stream().filter(line -> line.contains("git merge ")).findAny().orElseThrow();
    checkout.git("merge", "--no-edit", advice.substring(advice.lastIndexOf(' ') + 1));
    assertThat(new Sources(checkout).version()).isEqualTo("0.1.0-SNAPSHOT");
    assertThat(file("later.txt")).exists();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "1.2", "v1.2.0", "1.02.0", "1.2.0-rc1", "1.2.99999999999"})
  void aVersionHasThreeNumbers(String version) throws IOException {
    assertRejected(version, "give three numbers");
  }

  @Test
  void aVersionIsLaterThanAllReleases() throws IOException {
    assertRejected("0.0.9", "the last release is 0.0.9");
    assertRejected("0.0.8", "the last release is 0.0.9");
    checkout.git("tag", "v0.0.10");
    assertRejected("0.0.10", "the tag v0.0.10 exists");
  }

  @ParameterizedTest
  @ValueSource(strings = {"versions.txt", "untracked.txt"})
  void uncommittedChangesAreRejected(String name) throws IOException {
    write(name, "changed");
    assertRejected("0.0.10", name);
  }

  @Test
  void aReleaseNeedsASnapshotWithChanges() throws IOException {
    release("0.0.10", COPY_POM);
    checkout.output("rm", "-r", result.toString());
    assertRejected("0.1.0", "describe the changes");
    checkout.git("checkout", "--quiet", "v0.0.10");
    assertRejected("0.1.0", "this is the commit of release 0.0.10");
  }

  @Test
  void aShallowCloneIsRejected() throws IOException {
    write(".git/shallow", checkout.git("rev-parse", "HEAD") + "\n");
    assertRejected("0.0.10", "git fetch --unshallow");
  }

  @Test
  void allMissingToolsAreNamed() throws IOException {
    for (String tool : List.of("git", "sha256sum")) {
      assertThat(write("bin/" + tool, "").toFile().setExecutable(true)).isTrue();
    }
    assertThatThrownBy(() -> Preconditions.requireTools(file("bin").toString()))
        .hasMessageContainingAll("dpkg-deb (", "helm (")
        .hasMessageNotContaining("git (");
  }

  @ParameterizedTest
  @ValueSource(strings = {"sampo.jar", "maven/sampo/a-javadoc.jar", "maven/only-in-one.jar"})
  void twoBuildsMustHaveEqualJars(String jar) throws IOException {
    for (String build : List.of("first", "second")) {
      write(build + "/target/sampo.jar", "a");
      write(build + "/target/maven/sampo/a-javadoc.jar", "a");
    }
    Artifacts.requireEqualJars(file("first"), file("second"));
    write("second/target/" + jar, "b");
    assertThatThrownBy(() -> Artifacts.requireEqualJars(file("first"), file("second")))
        .hasMessageContaining("[target/" + jar + "]");
  }

  private void release(String words, Release.Build build) throws IOException {
    new Release(checkout, Request.parse(words.split(" ")).orElseThrow(), said::add).run(build);
  }

  private void assertRejected(String version, String reason) throws IOException {
    String before = state();
    assertThatThrownBy(() -> release(version, COPY_POM))
        .isInstanceOf(Failure.class)
        .hasMessageContaining(reason);
    assertThat(state()).isEqualTo(before);
    assertThat(result).doesNotExist();
  }

  private String state() throws IOException {
    return checkout.git("show-ref", "--head") + checkout.git("status", "--porcelain");
  }

  private void setTests(String command) throws IOException {
    writeScript("ops/test", command);
    commit();
  }

  private void writeScript(String name, String command) throws IOException {
    assertThat(write(name, "#!/bin/sh\n" + command + "\n").toFile().setExecutable(true)).isTrue();
  }

  private void commit() throws IOException {
    checkout.git("add", ".");
    checkout.commit("Change", "");
  }

  private Path write(String name, String text) throws IOException {
    Files.createDirectories(file(name).getParent());
    return Files.writeString(file(name), text);
  }

  private Path file(String name) {
    return checkout.root().resolve(name);
  }
}
