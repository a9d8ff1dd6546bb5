package torture;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs `ops/torture` for a minute. The system properties `torture.minutes` and `torture.seed`
/// change the duration and the seed. This class finds a guarantee that breaks when faults of real
/// processes, networks and disks coincide. [TortureRun] names the work without which a run is
/// inconclusive.
@Tag("torture")
final class TortureTest {

  private static final List<String> OUTPUT = new CopyOnWriteArrayList<>();

  private static final String FIGURES =
      "(\\d+ clients|durable|linearizable|watches|leases|past|promises|ask|faults|snapshots"
          + "|reopenings|no writes).*";

  /// The timeout is longer than the run, because starts and recoveries take long on a busy machine.
  @BeforeAll
  @Timeout(value = 10 * Attempts.MAX, unit = TimeUnit.MINUTES)
  static void noFaultMakesMembersBreakAGuarantee() {
    String minutes = "--minutes=" + System.getProperty("torture.minutes", "1");
    String seed = "--seed=" + System.getProperty("torture.seed", "1");
    Attempts.of("TortureTest").requirePass(() -> Torture.run(OUTPUT, minutes, seed));
    output(FIGURES).forEach(line -> System.out.println("figure: torture: " + line));
  }

  private static Stream<String> output(String pattern) {
    return OUTPUT.stream().filter(line -> line.matches(pattern));
  }

  /// A slow machine has time for a few faults only.
  @Test
  void membersAreKilledAndReplaced() {
    assertThat(output("faults.*")).singleElement().asString().contains("Kill", "Replace");
  }

  @ParameterizedTest
  @CsvSource({"Move, partitions", "Slow, DELAY"})
  void theNetworkHasFaults(String fault, String ability) {
    isSupportedOnThisMachine(ability);
    assertThat(output("faults.*")).singleElement().asString().contains(fault);
  }

  /// Reports network faults that this machine does not support as skipped. The run is too short to
  /// have every kind of fault.
  @ParameterizedTest
  @ValueSource(strings = {"partitions", "LOSE", "DELAY"})
  void isSupportedOnThisMachine(String fault) {
    var limitations = output("skipped: (partitions|" + fault + ").*").toList();
    assumeTrue(limitations.isEmpty(), limitations::toString);
  }
}
