package runner;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The stages that read a file of a small checkout.
final class InputsTest {

  private static final String JAVA = "src/test/java/";
  private static final List<Stage> STAGES =
      Stage.upTo(Stage.Tier.RELEASE).stream().filter(stage -> stage != Stage.PACKAGES).toList();
  private static final String PROCESS = tag("process");

  private final Map<String, String> files =
      new TreeMap<>(
          Map.of(
              JAVA + "a/UnitTest.java",
              "class UnitTest {}",
              JAVA + "a/KillTest.java",
              PROCESS + tag("slow") + "import b.Page;\n/// docs/operations.md",
              JAVA + "a/MixedTest.java",
              "class MixedTest {\n  " + PROCESS + "  " + tag("slow"),
              JAVA + "b/Page.java",
              "Path.of(\"docs\", \"reference\", \"metrics.md\")",
              JAVA + "c/LifeTest.java",
              PROCESS + tag("manual") + "Path.of(\"docs/guides\", name)",
              "src/test/go/kubeadm/site_test.go",
              "read(\"docs/start/kubeadm.md\")",
              "src/test/sh/moving",
              "awk docs/start/moving.md"));

  /// In two parts, so that this class does not seem to have the tag.
  private static String tag(String name) {
    return "@Tag" + "(\"" + name + "\")\n";
  }

  private String readersOf(String path) {
    files.putIfAbsent(path, "");
    var snapshot = new Snapshot(new TreeMap<>());
    files.forEach((name, text) ->
        snapshot
            .files()
            .put(name, new Snapshot.File(Snapshot.Type.PLAIN, text, FileTime.fromMillis(0))));
    var inputs = new Inputs(snapshot);
    return STAGES.stream().filter(stage -> inputs.of(stage).contains(path)).toList().toString();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          src/test/java/a/UnitTest.java    | [checks, units]
          src/test/java/a/KillTest.java    | [checks, units, processes]
          src/test/java/a/MixedTest.java   | [checks, units, slow, processes]
          src/test/java/c/LifeTest.java    | [checks, units, manual]
          src/test/go/kubeadm/site_test.go | [units, vet, kubernetes]
          src/test/go/helm/chart_test.go   | [units, vet, go]
          src/test/sh/moving               | [units, lint, scripts]
          CHANGELOG.md                     | [units]
          docs/operations.md               | [units]
          docs/reference/metrics.md        | [units, processes]
          docs/guides/init.md              | [units, manual]
          docs/start/kubeadm.md            | [units, kubernetes]
          docs/start/moving.md             | [units, scripts]
          """)
  void aTestOrAPageIsReadByTheStagesThatRunOrNameIt(String path, String stages) {
    assertThat(readersOf(path)).isEqualTo(stages);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "unknown",
        "pom.xml",
        "docs/example.conf",
        "ops/packages/README.md",
        "src/main/java/actors/LeaderTest.java",
        "modules/member/src/main/java/sampo/service/Kv.java",
        "modules/cli/src/main/java/sampo/tools/verify/Linearizability.java",
        "src/test/java/b/Page.java",
        "src/test/resources/scenarios/new.txt",
        "src/test/go/go.mod",
        "src/test/go/members/members.go",
        "src/test/sh/new"
      })
  void everyStageReadsAnyOtherFile(String path) {
    assertThat(readersOf(path)).isEqualTo(STAGES.toString());
  }

  @Test
  void aTestThatAnotherUsesIsReadWhereThatOneRuns() {
    files.put(JAVA + "d/SeedsTest.java", tag("seeds") + tag("slow") + "import a.UnitTest;");
    assertThat(readersOf(JAVA + "a/UnitTest.java")).isEqualTo("[checks, units, seeds]");
  }

  @Test
  void theSimulatorReadsTheCommandsOnlyIfItsTestsUseThem() {
    String command = "modules/cli/src/main/java/sampo/cli/Main.java";
    files.put(JAVA + "d/SeedsTest.java", tag("seeds") + "import sampo.tools.verify.A; Fixture");
    assertThat(readersOf(command)).contains("units", "go").doesNotContain("simulator", "seeds");
    files.put(JAVA + "d/Fixture.java", "import sampo" + ".tools.client.Connection;");
    assertThat(readersOf(command)).isEqualTo(STAGES.toString());
  }

  @Test
  void everyStageReadsAPageThatTheBuildReads() {
    files.put("ops/build/Check.java", "Path.of(\"docs/reference/compatibility.md\")");
    assertThat(readersOf("docs/reference/compatibility.md")).isEqualTo(STAGES.toString());
  }

  @Test
  void aTestInheritsTags() {
    files.put(JAVA + "d/Contract.java", tag("torture"));
    files.put(JAVA + "d/HeirTest.java", "class HeirTest extends Contract {}");
    assertThat(readersOf(JAVA + "d/HeirTest.java")).isEqualTo("[checks, units, torture]");
  }
}
