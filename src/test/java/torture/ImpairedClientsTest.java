package torture;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import process.fixture.Folders;
import process.fixture.Processes;
import process.fixture.Program;

/// Runs [ImpairedClients]. This class finds a client other than etcd's Go client that stays at a
/// withdrawn member.
@Tag("process")
@Tag("long")
final class ImpairedClientsTest {

  @Test
  @Timeout(value = 15, unit = TimeUnit.MINUTES)
  void noClientFailsBesideAnImpairedMember() throws IOException {
    assumeTrue(Sandbox.isAllowed(), "no network namespaces on this machine");
    assumeTrue(Program.onPath("kube-apiserver"), "kube-apiserver is not installed");
    Path directory = Folders.create("ImpairedClients-");
    var command = Sandbox.command(ImpairedClients.class, List.of(directory.toString()));
    var run = Processes.run(Map.of(), "", command, Duration.ofMinutes(14));
    assertThat(run.exitCode()).as("%s, logs in %s", run, directory).isZero();
    System.out.print(run.out());
    Folders.delete(directory);
  }
}
