package sample;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.typesafe.config.ConfigFactory;
import java.util.Map;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Join;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import sampo.junit.Sampo;
import sampo.junit.TestCluster;

/// The application with its own settings, as a Pekko cluster of one node. Its store is the member
/// of `@Sampo`, which has no keys at the beginning of a test.
@Sampo
class ShopTest {

  private ActorSystem<Void> node;
  private Shop shop;

  @BeforeEach
  void start(TestCluster sampo) {
    // NODE is the variable that this application.conf needs.
    var config =
        ConfigFactory.parseMap(Map.of("sampo.client.endpoints", sampo.endpoints(), "NODE", 1))
            .withFallback(ConfigFactory.parseResources("test.conf"))
            .withFallback(ConfigFactory.defaultApplication());
    node = ActorSystem.create(Behaviors.empty(), "shop", ConfigFactory.load(config));
    Cluster.get(node).manager().tell(Join.create(node.address()));
    shop = new Shop(node);
  }

  @AfterEach
  void stop() {
    node.terminate();
    node.getWhenTerminated().toCompletableFuture().join();
  }

  @Test
  void entitiesOutlastTheirNode(TestCluster sampo) {
    assertEquals(30, shop.deposit("a", 30).toCompletableFuture().join());
    assertEquals(1, shop.increment("a").toCompletableFuture().join());
    stop();
    start(sampo);
    assertEquals(42, shop.deposit("a", 12).toCompletableFuture().join());
    assertEquals(2, shop.increment("a").toCompletableFuture().join());
  }

  @Test
  void theReporterTellsItsNode() {
    assertEquals(node.address().hostPort(), shop.locateReporter().toCompletableFuture().join());
  }
}
