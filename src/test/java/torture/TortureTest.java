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
/// change the duration and the seed. Only this class finds a guarantee that breaks when faults of
/// real processes, networks and disks coincide.
@Tag("torture")
final class TortureTest {

  private static final List<String> OUTPUT = new CopyOnWriteArrayList<>();

  private static final String FIGURES =
      "(\\d+ clients|durable|linearizable|watches|leases|past|promises|ask|faults|snapshots|no"
          + " writes).*";

  private static int code;

  /// The timeout is longer than the run, because starts and recoveries take long on a busy machine.
  @BeforeAll
  @Timeout(value = 10, unit = TimeUnit.MINUTES)
  static void torture() {
    code =
        Torture.run(
            TortureTest::addLine,
            "--minutes=" + System.getProperty("torture.minutes", "1"),
            "--seed=" + System.getProperty("torture.seed", "1"));
    output(FIGURES).forEach(line -> System.out.println("figure: torture: " + line));
  }

  private static void addLine(String line) {
    System.out.println(line);
    OUTPUT.add(line);
  }

  private static Stream<String> output(String pattern) {
    return OUTPUT.stream().filter(line -> line.matches(pattern));
  }

  @Test
  void noFaultMakesMembersBreakAPromise() {
    assertThat(code).as("output: %s", OUTPUT).isZero();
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

  /// A short run may kill members only while no watcher is connected to them.
  @Test
  void watchersResumeAfterBrokenStreamsOrCompactions() {
    assertThat(output("watches .*"))
        .singleElement()
        .asString()
        .contains(" broke, ")
        .doesNotContain(" 0 broke, 0 were overtaken");
  }

  /// A short run may have no lost session and no compaction that overtakes a client.
  @ParameterizedTest
  @ValueSource(strings = {"ask puts", "ask locks", "ask watches"})
  void applicationsAreServedByTheAskProtocol(String kind) {
    assertThat(output(kind + ".*")).singleElement().asString().doesNotContainPattern("^\\D+ 0 ");
  }

  @Test
  void clientsOfTheLockServiceGetTheirTurns() {
    assertThat(output("lock service .*")).singleElement().asString().doesNotContain(" 0 ");
  }

  @Test
  void theHeavyClientIsServed() {
    assertThat(output("heavy client .*")).singleElement().asString().doesNotContain(" 0 ");
  }

  @Test
  void leasesAreUsed() {
    assertThat(output("leases .*")).singleElement().asString().doesNotContain(" 0 ");
  }

  @Test
  void oldRevisionsAreCompactedAndRead() {
    assertThat(output("past .*")).singleElement().asString().doesNotContain(" 0 ");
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
