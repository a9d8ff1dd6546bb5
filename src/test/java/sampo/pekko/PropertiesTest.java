package sampo.pekko;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import sampo.api.grpc.ClientPort;
import sampo.client.Application;
import sampo.client.SampoClient;

/// Pekko documents `-Dpekko.cluster.seed-nodes.0`, and compares the configuration of each actor
/// system in the JVM with such properties.
@Timeout(120)
final class PropertiesTest {

  private static final String ITEM = "pekko.cluster.roles.0";

  private final ClientPort port = new ClientPort();
  private final String endpoint = "http://127.0.0.1:" + port.port();

  @BeforeEach
  void set() {
    System.setProperty(ITEM, "shop");
    ConfigFactory.invalidateCaches();
  }

  @AfterEach
  void clear() {
    System.clearProperty(ITEM);
    ConfigFactory.invalidateCaches();
    port.close();
  }

  @Test
  void theClientOfAnApplicationStartsBesideAListInSystemProperties() {
    try (var applications = new Applications()) {
      var node =
          applications.start(
              Map.of("sampo.client.endpoints", List.of(endpoint)),
              ConfigFactory.parseMap(Application.LONG_TIMEOUTS));
      var read = ClientSystem.get(node).client().get("a");
      assertThat(read.toCompletableFuture().join().getCount()).isZero();
    }
  }

  @Test
  void soDoesAClientWithoutAnApplication() {
    var builder = SampoClient.builder().endpoints(endpoint);
    Application.LONG_TIMEOUTS.forEach(builder::setting);
    try (var client = builder.connect()) {
      assertThat(client.get("a").toCompletableFuture().join().getCount()).isZero();
    }
  }
}
