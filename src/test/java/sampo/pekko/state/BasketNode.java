package sampo.pekko.state;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.util.List;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.AddressFromURIString;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.Entity;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.JoinSeedNodes;

/// A node of a Pekko cluster with sharded [Basket]s. The test downs nodes itself, and no lease
/// keeps a downed node from writing.
final class BasketNode {

  static final EntityTypeKey<String> BASKETS = EntityTypeKey.create(String.class, "Basket");

  private static final String SETTINGS =
      """
      pekko.actor.provider = cluster
      pekko.remote.artery.canonical.port = %d
      pekko.remote.artery.bind.bind-timeout = 60 s
      # The replies of a downed node would be dropped for their compression table.
      pekko.remote.artery.advanced.compression.actor-refs.max = off
      pekko.cluster {
        jmx.enabled = off
        gossip-interval = 300 ms
        leader-actions-interval = 300 ms
        failure-detector.acceptable-heartbeat-pause = 1 s
        run-coordinated-shutdown-when-down = off
        sharding { number-of-shards = 12, updating-state-timeout = 1 s, retry-interval = 500 ms }
      }
      %s
      """;

  private BasketNode() {}

  /// @param settings those that name the members, and the number of nodes
  static StoreApplication start(int port, String settings) {
    return new StoreApplication(ConfigFactory.parseString(SETTINGS.formatted(port, settings)));
  }

  static Address address(int port) {
    return AddressFromURIString.parse("pekko://shop@127.0.0.1:" + port);
  }

  /// @param listener the serialized reference of the actor that gets all replies
  static void join(StoreApplication node, int seed, String listener) {
    Cluster.get(node.system).manager().tell(new JoinSeedNodes(List.of(address(seed))));
    ClusterSharding.get(node.system)
        .init(
            Entity.of(
                BASKETS, entity -> Basket.create(entity.getEntityId(), node.system, listener)));
  }

  /// Runs a node until its standard input ends.
  ///
  /// @param arguments the own port, the settings, the port of the seed, the listener
  public static void main(String[] arguments) throws IOException {
    try {
      var node = start(Integer.parseInt(arguments[0]), arguments[1]);
      join(node, Integer.parseInt(arguments[2]), arguments[3]);
      System.in.readAllBytes();
    } catch (RuntimeException failure) {
      failure.printStackTrace();
    } finally {
      Runtime.getRuntime().halt(0);
    }
  }
}
