package torture;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Runs `ops/torture --clients` for a restore, a pause and a partition. This class finds a lock
/// that stays blocked, or a cache that stays wrong, after a fault of real members.
@Tag("torture")
final class ClientRunsTest {

  @Test
  @Timeout(value = 20 * Attempts.MAX, unit = TimeUnit.MINUTES)
  void applicationsStaySafeAndRecover() {
    var output = new ArrayList<String>();
    Attempts.of("ClientRunsTest")
        .requirePass(() -> Torture.run(output, "--clients=3", "--seed=5", "--within=240"));
    assertThat(String.join("\n", output)).contains("Pause=1", "Restore=1");
  }
}
