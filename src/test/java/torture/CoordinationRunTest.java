package torture;

import java.util.ArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import process.fixture.Program;

/// Runs one round of `ops/torture --coordination`. This class finds a blocking lock, a latch or a
/// cache that is wrong after its process was suspended, or that needs a library or a JDK which
/// applications lack.
@Tag("torture")
@Timeout(value = 10 * Attempts.MAX, unit = TimeUnit.MINUTES)
final class CoordinationRunTest {

  @Test
  void applicationsStaySafeAndRecoverWithSampo() {
    requirePass("CoordinationRunTest", "--coordination=1", "--seed=1");
  }

  /// `sampo.client.EtcdCoordinationTest` has etcd without faults.
  @Test
  @Tag("long")
  void applicationsStaySafeAndRecoverWithEtcd() {
    Program.ETCD.missing().ifPresent(Assumptions::abort);
    requirePass("CoordinationRunTest with etcd", "--coordination=1", "--seed=2", "--etcd");
  }

  private static void requirePass(String name, String... flags) {
    Attempts.of(name).requirePass(() -> Torture.run(new ArrayList<>(), flags));
  }
}
