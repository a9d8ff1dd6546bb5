package sample;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import sampo.client.SampoClient;
import sampo.junit.Sampo;
import sampo.junit.TestCluster;

/// A test without Spring has a member of its own.
@Sampo
class ReportTest {

  private static final Duration TTL = Duration.ofMinutes(1);

  @Test
  void anotherNodeTakesOverTheJob(SampoClient client, TestCluster cluster) {
    try (var first = client.session(TTL);
        var second = client.session(TTL);
        var active = new Report(first)) {
      await().until(active::runsHere);
      try (var standby = new Report(second)) {
        await().until(() -> candidates(client) == 2);
        assertThat(standby.runsHere()).isFalse();
        cluster.expire(first);
        await().until(() -> standby.runsHere() && !active.runsHere());
      }
      await().until(active::runsHere);
    }
  }

  private static long candidates(SampoClient client) {
    var read = client.transaction().getAll("leaders/").run().toCompletableFuture().join();
    return read.getResponses(0).getResponseRange().getCount();
  }
}
