package runner;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import runner.Step.Role;

/// `--continue` repeats all that has not passed with the same inputs and options, and nothing else.
/// The stages are shell commands in a small repository.
@Tag("slow")
final class ContinuedRunTest {

  private static final String COMMIT =
      "git -c user.name=test -c user.email=test -c commit.gpgSign=false -c core.hooksPath=none"
          + " commit --quiet --allow-empty --message=Change";
  private static final String FAILS_ONCE = "! mkdir target/once";

  @TempDir Path checkout;
  private final Map<Stage, String> scripts = new EnumMap<>(Stage.class);
  private final List<Stage> ran = new CopyOnWriteArrayList<>();
  private final ByteArrayOutputStream output = new ByteArrayOutputStream();

  @BeforeEach
  void createRepository() throws Exception {
    Programs.assumeOnPath("git");
    shell(
        "git init --quiet && echo target >.gitignore && mkdir docs && touch old docs/README.md &&"
            + " git add . && "
            + COMMIT);
  }

  private List<String> words(String script) {
    return List.of("sh", "-c", "cd \"$0\" && " + script, checkout.toString());
  }

  private void shell(String script) throws Exception {
    assertThat(new ProcessBuilder(words(script)).start().waitFor()).as(script).isZero();
  }

  private List<Step> stepsOf(Stage stage) {
    ran.add(stage);
    return List.of(new Step.Command(Role.TEST, "sh", words(scripts.getOrDefault(stage, "true"))));
  }

  private boolean passes(String arguments) throws Exception {
    ran.clear();
    output.reset();
    var target = Files.createDirectories(checkout.resolve("target"));
    var out = new PrintStream(output, true, UTF_8);
    return new TestRun(
            new Options(arguments.split(" ")), (stage, _) -> stepsOf(stage), target, target, out)
        .passes();
  }

  @Test
  void aHeapDumpInTheCheckoutIsAnInputLikeAnyOther() throws Exception {
    try (var dump = new RandomAccessFile(checkout.resolve("java.hprof").toFile(), "rw")) {
      dump.setLength(3L << 30);
      assertThat(passes("--all")).isTrue();
      dump.setLength(4L << 30);
    }
    assertThat(passes("--all --continue")).isTrue();
    assertThat(ran).contains(Stage.TORTURE);
  }

  @Test
  void aFailedStageRunsAgainWithItsPreparationsAndItsFailureStaysInSight() throws Exception {
    scripts.put(Stage.SMOKE, FAILS_ONCE);
    assertThat(passes("--all")).isFalse();
    assertThat(passes("-Dtest=ATest")).isTrue();
    assertThat(passes("--all --continue")).isTrue();
    assertThat(ran).containsExactly(Stage.SETUP, Stage.BUILD, Stage.SMOKE);
    assertThat(passes("--all --continue")).isTrue();
    assertThat(ran).isEmpty();
    assertThat(output.toString(UTF_8))
        .contains("failed in an earlier run with these files:\n  sh: exit code 1")
        .containsPattern("units +ok +earlier +1 passed");
  }

  @Test
  void stagesThatAFailedBuildHasStoppedRun() throws Exception {
    scripts.put(Stage.BUILD, FAILS_ONCE);
    assertThat(passes("--stage checks,units")).isFalse();
    assertThat(passes("--stage checks,units --continue")).isTrue();
    assertThat(ran).containsExactly(Stage.SETUP, Stage.BUILD, Stage.UNITS);
  }

  @Test
  void withoutTheOptionAllStagesRunAndALaterFailureCounts() throws Exception {
    assertThat(passes("--stage checks")).isTrue();
    scripts.put(Stage.CHECKS, "false");
    assertThat(passes("--stage checks")).isFalse();
    assertThat(passes("--stage checks --continue")).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"--release", "-Dsimulation.seeds=1", "--locale de_DE.UTF-8", "--suspend"})
  void resultsWithOtherOptionsDoNotCount(String other) throws Exception {
    assertThat(passes("--stage checks " + other)).isTrue();
    assertThat(passes("--stage checks --continue")).isTrue();
    assertThat(ran).containsExactly(Stage.CHECKS);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        COMMIT + " | []",
        "echo new >docs/README.md | [setup, build, units]",
        "touch NEWS.md | [setup, build, units]",
        "touch new | [setup, build, checks, units]",
        "echo new >.git/info/exclude && touch new | [setup, build, checks, units]",
        "touch old | []",
        "echo new >old | [setup, build, checks, units]",
        "mv old new | [setup, build, checks, units]",
        "rm old | [setup, build, checks, units]",
        "chmod +x old | [setup, build, checks, units]"
      })
  void aChangeRepeatsTheStagesThatReadIt(String change, String stages) throws Exception {
    assertThat(passes("--stage checks,units")).isTrue();
    shell(change);
    assertThat(passes("--stage checks,units --continue")).isTrue();
    assertThat(ran.stream().sorted().toList()).hasToString(stages);
    assertThat(checkout.resolve("target/finished-stages").toFile().list()).hasSize(2);
  }

  @ParameterizedTest
  @CsvSource({"old, [checks]", "docs/README.md, []"})
  void aResultDoesNotCountIfAnInputWasDifferentMeanwhile(String file, String stages)
      throws Exception {
    shell("touch -t 202001010000 " + file);
    scripts.put(Stage.CHECKS, "echo new >" + file + " && git checkout --quiet .");
    assertThat(passes("--stage checks")).isTrue();
    assertThat(passes("--stage checks --continue")).isTrue();
    assertThat(ran).hasToString(stages);
  }

  @Test
  void aReleaseIsOfOneCommitAndRepeatsEverythingAfterAnyChange() throws Exception {
    assertThat(passes("--stage checks --release")).isTrue();
    shell("echo new >docs/README.md");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> passes("--release --continue"))
        .withMessageContaining("git status");
    shell("git add . && " + COMMIT);
    assertThat(passes("--stage checks --release --continue")).isTrue();
    assertThat(ran).containsExactly(Stage.CHECKS);
  }

  @Test
  void aPassDoesNotOutlastARunThatHasNotEnded() throws Exception {
    assertThat(passes("--stage checks")).isTrue();
    scripts.put(Stage.CHECKS, "echo broken >>\"$SAMPO_VERDICTS\"");
    assertThat(passes("--stage checks")).isFalse();
    scripts.clear();
    assertThat(passes("--stage checks --continue")).isTrue();
    assertThat(ran).containsExactly(Stage.CHECKS);
  }

  @Test
  void aViolationIsNotTriedAgain() throws Exception {
    scripts.put(Stage.TORTURE, "printf 'VIOLATION\\tkills\\tlost\\n' >>\"$SAMPO_VERDICTS\"");
    assertThat(passes("--stage torture")).isFalse();
    scripts.clear();
    assertThat(passes("--stage torture --continue")).isFalse();
    assertThat(ran).isEmpty();
  }

  @Test
  void aStageThatHasLeftFilesBehindRunsAgain() throws Exception {
    scripts.put(Stage.CHECKS, "mkdir -p target/process/member");
    assertThat(passes("--stage checks")).isFalse();
    shell("rm -r target/process");
    assertThat(passes("--stage checks --continue")).isFalse();
  }

  @Test
  void aStageWhosePreparationWasSkippedRunsAgain() throws Exception {
    scripts.put(Stage.TOOLS, "echo 'skipped: no Go'");
    assertThat(passes("--stage torture")).isTrue();
    assertThat(passes("--stage torture --continue --may-skip none")).isFalse();
    scripts.clear();
    assertThat(passes("--stage torture --continue")).isTrue();
    assertThat(ran).contains(Stage.TORTURE);
  }

  @Test
  void aSkippedTestRunsAgainUntilItIsNamed() throws Exception {
    scripts.put(Stage.CHECKS, "echo 'skipped: no Go'");
    assertThat(passes("--stage checks")).isTrue();
    assertThat(passes("--stage checks --continue")).isTrue();
    assertThat(ran).containsExactly(Stage.CHECKS);
    assertThat(passes("--stage checks --release")).isFalse();
    assertThat(passes("--stage checks --release --continue")).isFalse();
    assertThat(ran).containsExactly(Stage.CHECKS);
    assertThat(passes("--stage checks --release --continue --may-skip sh")).isTrue();
    assertThat(ran).isEmpty();
  }
}
