package process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import process.fixture.Folders;
import process.fixture.Processes;
import process.singleton.SplitCluster;
import torture.Sandbox;

/// A Pekko cluster of three processes, with the split-brain resolver and a singleton under leases
/// of Sampo. This class finds two owners of a singleton in a real Pekko cluster that is
/// partitioned. `sampo.pekko.EtcdLeaseTest` has the rules of the lease alone.
@Tag("process")
@Tag("long")
final class SingletonLeaseTest {

  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  @Test
  void noTwoNodesHoldTheLeaseWhenOneIsPausedOrCutOff() throws IOException {
    Assumptions.assumeTrue(Sandbox.isAllowed(), "no network namespaces on this machine");
    Path folder = Folders.create("SingletonLease-");
    var command = Sandbox.command(SplitCluster.class, List.of(folder.toString()));
    var run = Processes.run(Map.of(), "", command, TIMEOUT);
    assertThat(run.exitCode()).as("%s, logs in %s", run, folder).isZero();
    Folders.delete(folder);
  }
}
