package sampo.pekko;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.HashMap;
import java.util.List;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.Entity;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.apache.pekko.coordination.lease.javadsl.LeaseProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import sampo.client.Application;
import sampo.client.TinyCluster;

/// The name of a lease leads to its shard. `src/test/applications/oldest-persistence` runs a
/// version of Pekko that needs that.
@Timeout(120)
final class LeasedShardTest {

  private static final String LEASE = "pekko.coordination.lease.sampo";

  @Test
  void theEndOfTheShardIsSeen() {
    try (var cluster = new TinyCluster();
        var applications = new Applications()) {
      var settings = new HashMap<String, Object>(Application.LONG_TIMEOUTS);
      settings.put("sampo.client.contact-points", List.of(cluster.start().address()));
      settings.put("pekko.cluster.sharding.use-lease", LEASE);
      settings.put("pekko.cluster.sharding.number-of-shards", 1);
      var node = applications.start(settings);
      Cluster.get(node).join(node.address());
      var type = EntityTypeKey.create(String.class, "the-cart 1");
      ClusterSharding.get(node).init(Entity.of(type, _ -> Behaviors.ignore()));
      ClusterSharding.get(node).entityRefFor(type, "a").tell("start");
      var name = "shop-shard-the-cart 1-0";
      var lease = LeaseProvider.get(node).getLease(name, LEASE, node.address().hostPort());
      await().until(lease::checkLease);
      var shard =
          (LeasedShard)
              LeaseUser.of(lease.getSettings(), (ExtendedActorSystem) node.classicSystem())
                  .orElseThrow();
      var shared = ClientSystem.get(node);
      var end = shard.end(shared.system()).orElseThrow().toCompletableFuture();
      shared.client().get("a").toCompletableFuture().join();
      assertThat(end).isNotDone();

      // A shard that loses its lease stops.
      var _ = shared.client().delete("pekko/leases/" + name);

      await().until(end::isDone);
    }
  }
}
