package torture;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Runs `ops/torture --clients` for a restore, a pause and a partition. Only this class finds a
/// lock that stays blocked, or a cache that stays wrong, after a fault of real members.
@Tag("torture")
final class ClientRunsTest {

  @Test
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void applicationsStaySafeAndRecover() {
    var output = new ArrayList<String>();
    int code = Torture.run(output::add, "--clients=3", "--seed=5", "--within=240");
    output.forEach(System.out::println);
    assertThat(code).as("output: %s", output).isZero();
    assertThat(String.join("\n", output)).contains("Pause=1", "Restore=1");
  }
}
