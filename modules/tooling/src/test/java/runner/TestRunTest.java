package runner;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import runner.Step.Role;

/// Runs whose stages are short shell commands.
@Tag("slow")
final class TestRunTest {

  private Path target;
  private final Map<Stage, List<Step>> steps = new EnumMap<>(Stage.class);
  private final ByteArrayOutputStream output = new ByteArrayOutputStream();

  /// Git must not find the real checkout, which contains the temporary directory.
  @BeforeEach
  void createCheckoutWithoutRepository(@TempDir Path checkout) throws Exception {
    Files.writeString(checkout.resolve(".git"), "");
    target = Files.createDirectory(checkout.resolve("target"));
  }

  private void stage(Stage stage, Role role, String... scripts) {
    steps.put(
        stage,
        Stream.of(scripts)
            .<Step>map(
                text -> new Step.Command(role, "sh", List.of("sh", "-c", text, target.toString())))
            .toList());
  }

  private boolean passes(String... arguments) throws Exception {
    var out = new PrintStream(output, true, UTF_8);
    return new TestRun(
            new Options(arguments),
            (stage, _) -> steps.getOrDefault(stage, List.of()),
            target,
            target,
            out)
        .passes();
  }

  private static String verdict(String kind) {
    return "printf '" + kind + "\\tkills\\ta reason\\n' >>\"$SAMPO_VERDICTS\";";
  }

  @Test
  void withoutARepositoryNothingIsContinued() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> passes("--continue"))
        .withMessageContaining("Git");
  }

  @Test
  void aSecondRunInACheckoutIsRefusedBeforeItDeletesAnything() throws Exception {
    Programs.assumeOnPath("python3");
    Path log =
        Files.createFile(Files.createDirectory(target.resolve("test-logs")).resolve("a.log"));
    var lock = target.resolve("test-run.lock").toString();
    var hold = "import fcntl, sys; f = open(sys.argv[1], 'w'); fcntl.lockf(f, fcntl.LOCK_EX);";
    var first =
        new ProcessBuilder("python3", "-uc", hold + "print(); sys.stdin.read()", lock).start();
    try (var _ = first.getOutputStream()) {
      assertThat(first.getInputStream().read()).isEqualTo('\n');
      assertThatIllegalArgumentException()
          .isThrownBy(this::passes)
          .withMessageContaining("already runs");
      assertThat(log).exists();
    }
    first.waitFor();
    assertThat(passes()).isTrue();
  }

  @Test
  void aRunContinuesAfterAFailureAndDoesNotRetry() throws Exception {
    stage(Stage.UNITS, Role.TEST, "echo ran >>\"$0/runs\"; exit 3", "true");
    stage(Stage.SCRIPTS, Role.TEST, "true");
    assertThat(passes("--all")).isFalse();
    assertThat(target.resolve("runs")).hasContent("ran");
    assertThat(output.toString(UTF_8))
        .contains("sh: exit code 3")
        .endsWith("\n2 passed, 1 failed, 0 skipped\n");
  }

  @Test
  void aStageBesideTheOthersFailsTheRun() throws Exception {
    stage(Stage.CHECKS, Role.TEST, "false");
    assertThat(passes()).isFalse();
  }

  @Test
  void aStageInWhichNoTestRunsFailsTheRun() throws Exception {
    stage(Stage.UNITS, Role.JUNIT, "true");
    assertThat(passes()).isFalse();
  }

  @Test
  void aJvmThatDiesWithoutAFailedTestFailsTheRun() throws Exception {
    stage(Stage.UNITS, Role.JUNIT, "kill -9 $$");
    assertThat(passes()).isFalse();
  }

  @Test
  void aCommandThatCannotStartFailsTheRun() throws Exception {
    steps.put(Stage.UNITS, List.of(new Step.Command(Role.TEST, "x", List.of("./missing"))));
    assertThat(passes()).isFalse();
  }

  @Test
  void nothingTestsAFailedBuild() throws Exception {
    stage(Stage.BUILD, Role.PREPARATION, "false", "touch \"$0/ran\"");
    stage(Stage.SMOKE, Role.TEST, "touch \"$0/ran\"");
    assertThat(passes()).isFalse();
    assertThat(target.resolve("ran")).doesNotExist();
    assertThat(output.toString(UTF_8)).contains("smoke: build has failed");
  }

  @Test
  void skippedTestsAreListedAndDoNotCountAsPassed() throws Exception {
    stage(Stage.SMOKE, Role.TEST, "printf 'skipped: any reason'");
    assertThat(passes()).isTrue();
    assertThat(output.toString(UTF_8))
        .contains("skipped:\n  sh: any reason")
        .endsWith("\n0 passed, 0 failed, 1 skipped\n");
  }

  @ParameterizedTest
  @CsvSource({
    "--release, false",
    "--all --may-skip none, false",
    "--release --may-skip=a.Other, false",
    "'--release --may-skip a.Other,a.ATest', true",
    "--release --may-skip a.ATest$In#one, true",
    "--release --may-skip a.ATest$In#two, false",
    "--release --may-skip a.A, false"
  })
  void aSkippedTestFailsAReleaseUnlessItIsNamed(String arguments, boolean passes) throws Exception {
    String result = "SKIPPED\\ta.ATest$In#one\\tno etcd\\n";
    stage(Stage.SMOKE, Role.JUNIT, "printf '" + result + "' >>\"$SAMPO_VERDICTS\"");
    assertThat(passes(arguments.split(" "))).isEqualTo(passes);
    assertThat(output.toString(UTF_8)).containsPattern("ATest.In#one: .*no etcd");
  }

  @ParameterizedTest
  @ValueSource(strings = {"skipped: no root", "    --- SKIP: TestMove/one (0.00s)"})
  void aScriptOrGoThatSkipsATestFailsARelease(String line) throws Exception {
    stage(Stage.GO, Role.TEST, "echo '" + line + "'");
    assertThat(passes("--all")).isTrue();
    assertThat(passes("--release")).isFalse();
  }

  /// The stage is the real one, with a script that prints what Go does.
  @ParameterizedTest
  @CsvSource({"--stage kubernetes --may-skip none, true", "--release, false"})
  void testsThatOnlyAReleaseRunsAreNotSkippedBeforeIt(String arguments, boolean passes)
      throws Exception {
    var real =
        new Steps(new Options(arguments.split(" ")), Set.of()).of(Stage.KUBERNETES).getFirst();
    var script = Stream.of("sh", "-c", "echo '--- SKIP: TestDisasters (0.00s)'");
    var words = Stream.concat(script, ((Step.Command) real).words().stream()).toList();
    steps.put(Stage.KUBERNETES, List.of(new Step.Command(Role.TEST, "kubernetes", words)));
    assertThat(passes(arguments.split(" "))).isEqualTo(passes);
  }

  @Test
  void inconclusiveAttemptsAreCounted() throws Exception {
    stage(Stage.TORTURE, Role.TEST, verdict("INCONCLUSIVE").repeat(2) + verdict("PASS"));
    assertThat(passes("--stage", "torture")).isTrue();
    assertThat(output.toString(UTF_8))
        .contains("kills (2 times): a reason", "1 pass, 0 violation, 2 inconclusive");
  }

  @Test
  void aViolationFailsTheRunWhateverFollows() throws Exception {
    stage(Stage.TORTURE, Role.TEST, verdict("VIOLATION") + verdict("PASS"));
    assertThat(passes("--stage", "torture")).isFalse();
  }

  @Test
  void aLaterRoundDoesNotHideAFailure() throws Exception {
    stage(Stage.BUILD, Role.PREPARATION, "mkdir \"$0/once\"");
    stage(Stage.UNITS, Role.TEST, "! mkdir \"$0/first\"");
    assertThat(passes("--repeat", "3")).isFalse();
    assertThat(output.toString(UTF_8)).endsWith("\n2 passed, 1 failed, 0 skipped\n");
  }

  @Test
  void filesThatTestsLeaveFailTheRun() throws Exception {
    stage(Stage.SMOKE, Role.TEST, "mkdir -p \"$0/process/member\"");
    assertThat(passes()).isFalse();
    assertThat(output.toString(UTF_8)).contains("member: tests have left it behind");
  }

  @Test
  void filesInMemoryCountOnlyForTheRunThatHasCreatedThem() throws Exception {
    stage(Stage.SMOKE, Role.TEST, "mkdir \"$0/sampo-test-0-other\"");
    assertThat(passes()).isTrue();
    stage(Stage.SMOKE, Role.TEST, "mkdir \"$0/sampo-test-$PPID-own\"");
    assertThat(passes()).isFalse();
  }

  @Test
  void noLogOfAnEarlierRunStays() throws Exception {
    assertThat(passes("--stage", "lint")).isTrue();
    assertThat(target.resolve("test-logs/lint.log")).exists();
    assertThat(passes("--stage", "units")).isTrue();
    assertThat(target.resolve("test-logs/lint.log")).doesNotExist();
  }

  @Test
  void anOptionThatMavenDoesNotKnowEitherIsRejected() throws Exception {
    Programs.assumeOnPath("mvn");
    TestRun.requireKnownToMaven(List.of("--offline", "-Da=b"));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> TestRun.requireKnownToMaven(List.of("--stages")))
        .withMessageContaining("--stages");
  }

  /// The child ends only when it is continued.
  @Test
  void suspensionsReachTheChildrenOfACommand() throws Exception {
    String child = "trap \"exit 0\" CONT; for i in $(seq 600); do sleep 0.1; done; exit 1";
    stage(Stage.UNITS, Role.TEST, "sh -c '" + child + "' && true");
    assertThat(passes("--suspend")).isTrue();
  }
}
