package sampo.monitoring.insight;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import java.util.Map;
import org.junit.jupiter.api.Test;
import sampo.fairness.FairQueue;
import sampo.fairness.Flow;
import sampo.fairness.Priority;

final class DelaysTest {

  private static final long SECOND = 1_000_000_000;

  private final FairQueue<String> queue = new FairQueue<>(_ -> {});
  private long now;
  private final Delays delays =
      new Delays(Map.of(Delays.Queue.PROPOSALS, () -> queue.backlog(now)), () -> now);

  private void add(int port) {
    var flow = new Flow("ann", InetSocketAddress.createUnresolved("10.0.0.7", port));
    queue.add("put", flow, Priority.SMALL, 1, now, FairQueue.NO_TIMEOUT);
  }

  private void serveAll() {
    while (queue.poll(now) != null) {}
  }

  @Test
  void theLongestWaitOfAClientIsReportedForAMinute() {
    add(1);
    add(1);
    now = 2 * SECOND;
    add(2);
    delays.sample();
    serveAll();
    now = 60 * SECOND;
    delays.sample();
    assertThat(delays.clients())
        .containsExactly(
            new Load.Delay("10.0.0.7:1", "ann", "proposals", "room in the log", 2, 2_000_000));
    var diagnosis = new Diagnosis("m1");
    diagnosis.delays(delays.clients());
    assertThat(diagnosis.findings().getFirst().text())
        .startsWith("10.0.0.7:1 (ann) has waited 2,000 ms for room in the log, with 2 requests");
    now = 63 * SECOND;
    delays.sample();
    assertThat(delays.clients()).isEmpty();
  }

  @Test
  void theNumberOfClientsIsBounded() {
    for (int port = 1; port <= 300; port++) {
      add(port);
      now += SECOND / 100;
      delays.sample();
      if (port % 90 == 0) {
        serveAll();
      }
    }
    assertThat(delays.clients()).hasSize(100);
  }
}
