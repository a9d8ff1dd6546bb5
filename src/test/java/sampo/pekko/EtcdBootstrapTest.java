package sampo.pekko;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import process.fixture.Cluster;
import process.fixture.EtcdCluster;

/// Service discovery and the first start of a Pekko cluster on the real etcd.
///
/// This class finds a use of an extension of Sampo in the bootstrap.
@Tag("process")
@Timeout(300)
@Tag("slow")
final class EtcdBootstrapTest {

  private static final int NODES = 3;

  @RegisterExtension static final Cluster cluster = EtcdCluster.of(3);

  @Test
  void nodesFindEachOtherAndFormOneCluster() {
    var endpoints =
        cluster.members().stream().map(member -> "http://" + member.endpoint()).toList();
    try (var nodes = new Applications()) {
      var started = nodes.bootstrap(NODES, Map.of("sampo.client.endpoints", endpoints));
      await()
          .atMost(Duration.ofMinutes(2))
          .untilAsserted(() ->
              assertThat(started)
                  .allSatisfy(node -> assertThat(Applications.membersUp(node)).isEqualTo(NODES)));
    }
  }
}
