package application;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.Serializable;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletionException;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.Entity;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;

/// Shards and their coordinator under leases, through a scale-out and a scale-in. In this version
/// of Pekko, a shard that stops does not release its lease.
final class LeasedShards {

  private record Where(ActorRef<String> replyTo) implements Serializable {}

  /// The name of a shard's lease joins type and id by a hyphen, and its path encodes both.
  private static final EntityTypeKey<Where> CART = EntityTypeKey.create(Where.class, "the-cart 1");

  private static final int SHARDS = 6;
  private static final Duration PATIENCE = Duration.ofSeconds(90);

  private static final String SETTINGS =
      """
      pekko {
        actor { provider = cluster, allow-java-serialization = on }
        remote.artery.canonical.port = 0
        coordination.lease.sampo.heartbeat-timeout = 1 h
        cluster {
          jmx.enabled = off
          failure-detector.acceptable-heartbeat-pause = 60 s
          singleton.use-lease = pekko.coordination.lease.sampo
          sharding {
            use-lease = pekko.coordination.lease.sampo
            lease-retry-interval = 500 ms
            rebalance-interval = 1 s
          }
        }
      }
      """;

  private LeasedShards() {}

  static void run(Config client) {
    var config = ConfigFactory.parseString(SETTINGS).withFallback(client);
    ActorSystem<Void> first = ActorSystem.create(Behaviors.empty(), "shards", config);
    ActorSystem<Void> second = ActorSystem.create(Behaviors.empty(), "shards", config);
    try {
      join(first, first);
      awaitEntitiesOn(Set.of(first.address().toString()), first);
      join(second, first);
      awaitEntitiesOn(Set.of(first.address().toString(), second.address().toString()), first);
      first.terminate();
      awaitEntitiesOn(Set.of(second.address().toString()), second);
    } finally {
      first.terminate();
      second.terminate();
    }
  }

  private static void join(ActorSystem<Void> node, ActorSystem<Void> seed) {
    Cluster.get(node).join(seed.address());
    var cart =
        Behaviors.<Where>receiveMessage(where -> {
          where.replyTo().tell(node.address().toString());
          return Behaviors.same();
        });
    ClusterSharding.get(node).init(Entity.of(CART, entity -> cart));
  }

  /// Waits until all entities respond, and from exactly these nodes.
  private static void awaitEntitiesOn(Set<String> nodes, ActorSystem<Void> asker) {
    var found = new HashSet<String>();
    for (long begun = System.nanoTime(); !found.equals(nodes); ) {
      if (System.nanoTime() - begun > PATIENCE.toNanos()) {
        throw new IllegalStateException("wrong: the entities are on " + found + ", not " + nodes);
      }
      found.clear();
      for (int id = 0; id < SHARDS; id++) {
        var cart = ClusterSharding.get(asker).entityRefFor(CART, Integer.toString(id));
        try {
          found.add(cart.ask(Where::new, Duration.ofSeconds(2)).toCompletableFuture().join());
        } catch (CompletionException silent) {
          found.add("no node");
        }
      }
    }
  }
}
