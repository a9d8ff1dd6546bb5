package torture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import process.fixture.Folders;
import process.fixture.Processes;
import process.fixture.Program;

/// `SampoClient` over gRPC, while its member is cut off from the others. This class finds a watch
/// over gRPC that stays at a member without a leader, and a member that keeps dead connections.
/// [ClientRunsTest] has a shorter partition.
@Tag("process")
@Tag("long")
final class CutOffMemberTest {

  @ParameterizedTest
  @EnumSource(names = {"SAMPO", "ETCD"})
  void aWatchMissesNothingAtAMemberThatIsCutOff(Program program) throws IOException {
    Assumptions.assumeTrue(Sandbox.isAllowed(), "no network namespaces on this machine");
    Assumptions.assumeTrue(
        program == Program.SAMPO || Program.onPath("etcd"), "etcd is not installed");
    Path folder = Folders.create("CutOffMember-");
    var command =
        Sandbox.command(CutOffMember.class, List.of(folder.toString(), program.toString()));
    var run = Processes.run(Map.of(), "", command, Nemesis.TIMEOUT.multipliedBy(3));
    assertThat(run.exitCode()).as("%s, logs in %s", run, folder).isZero();
    Folders.delete(folder);
  }
}
