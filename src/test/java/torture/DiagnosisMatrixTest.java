package torture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import process.fixture.Folders;
import process.fixture.Processes;
import process.fixture.Program;

/// `sampo doctor` names the cause of each fault, and an alert fires for it. A healthy cluster has
/// neither. This class finds a diagnosis or a shipped alert that is wrong about real members.
/// `-Dmatrix.rows=KILLED,TWO_KILLED` chooses rows of [Situation].
@Tag("process")
@Tag("slow")
final class DiagnosisMatrixTest {

  @Test
  void eachFaultOfTortureHasARow() {
    var covered = Stream.of(Situation.values()).flatMap(row -> row.faults().stream());
    assertThat(covered.map(Class::getName))
        .containsExactlyInAnyOrderElementsOf(kinds(Fault.class).map(Class::getName).toList());
  }

  private static Stream<Class<?>> kinds(Class<?> type) {
    return type.isSealed()
        ? Stream.of(type.getPermittedSubclasses()).flatMap(DiagnosisMatrixTest::kinds)
        : Stream.of(type);
  }

  @Test
  void theCommonStates() throws IOException {
    var chosen = System.getProperty("matrix.rows");
    run(chosen == null ? rows(Situation.Run.ALWAYS) : List.of(chosen.split(",")));
  }

  @Test
  @Tag("long")
  void theOtherStates() throws IOException {
    var release = Program.SAMPO_0_3_0;
    Assumptions.assumeTrue(release.missing().isEmpty(), release.missing()::orElseThrow);
    // That builds it, which the sandbox cannot do without a network.
    var _ = release.command(List.of());
    run(rows(Situation.Run.LONG));
  }

  private static List<String> rows(Situation.Run wanted) {
    var rows = new ArrayList<String>();
    var current = Situation.Run.ALWAYS;
    for (var row : Situation.values()) {
      current = row.run == Situation.Run.CONTINUES ? current : row.run;
      if (current == wanted) {
        rows.add(row.name());
      }
    }
    return rows;
  }

  private static void run(List<String> rows) throws IOException {
    Assumptions.assumeTrue(Sandbox.isAllowed(), "no network namespaces on this machine");
    Assumptions.assumeTrue(Program.onPath("promtool"), "promtool is not installed");
    // That creates the AOT cache, which members in the sandbox can only use.
    var _ = Program.client();
    Path directory = Folders.create("DiagnosisMatrix-");
    var arguments = Stream.concat(Stream.of(directory.toString()), rows.stream()).toList();
    var command = Sandbox.command(DiagnosisMatrix.class, arguments);
    var run = Processes.run(Map.of(), "", command, Duration.ofMinutes(20));
    System.out.print(run.out());
    assertThat(run.exitCode()).as("%s, logs in %s", run, directory).isZero();
    Folders.delete(directory);
  }
}
