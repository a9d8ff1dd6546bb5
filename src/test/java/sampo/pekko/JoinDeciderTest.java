package sampo.pekko;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import sampo.api.grpc.ClientPort;
import sampo.client.TinyCluster;

/// Pekko Cluster Bootstrap with real nodes that find each other, and decide who begins, by Sampo.
///
/// This class finds nodes that form two clusters.
@Timeout(300)
@Tag("slow")
final class JoinDeciderTest {

  private static final int NODES = Integer.getInteger("bootstrap.nodes", 5);
  private static final Duration LONG = Duration.ofMinutes(2);

  private final Applications nodes = new Applications();

  @AfterEach
  void stop() {
    nodes.close();
  }

  /// Two clusters would never become one.
  @Test
  void nodesThatStartTogetherForTheFirstTimeFormOneCluster() {
    try (var port = new ClientPort()) {
      var endpoints = List.of("http://127.0.0.1:" + port.port());
      var started = nodes.bootstrap(NODES, Map.of("sampo.client.endpoints", endpoints));
      await()
          .atMost(LONG)
          .untilAsserted(() ->
              assertThat(started)
                  .allSatisfy(node -> assertThat(Applications.membersUp(node)).isEqualTo(NODES)));
      nodes.close();
    }
  }

  @Test
  void aNodeThatCannotFindTheClusterFormsNoneAsLongAsItRuns() {
    try (var sampo = new TinyCluster()) {
      var contacts = List.of(sampo.start().address());
      var first = nodes.bootstrap(1, Map.of("sampo.client.contact-points", contacts)).getFirst();
      await().atMost(LONG).until(() -> Applications.membersUp(first) == 1);
      var lost =
          nodes
              .bootstrap(
                  1,
                  Map.of(
                      "sampo.client.contact-points", contacts, "pekko.discovery.method", "config"))
              .getFirst();
      await()
          .during(Duration.ofSeconds(5))
          .atMost(LONG)
          .untilAsserted(() -> assertThat(Applications.membersUp(lost)).isZero());

      Applications.stop(first);
      await().atMost(LONG).until(() -> Applications.membersUp(lost) == 1);
      nodes.close();
    }
  }
}
