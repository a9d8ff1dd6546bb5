package sample;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.Entity;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Join;
import org.apache.pekko.persistence.query.DurableStateChange;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.UpdatedDurableState;
import org.apache.pekko.persistence.state.DurableStateStoreRegistry;
import sampo.pekko.state.SampoStateStore;

/// Sharded carts on a Pekko cluster of one node; further nodes would only join it. Each run adds an
/// item to the carts that the earlier runs have left in Sampo.
///
/// The argument is the address of a member of Sampo, such as `127.0.0.1:2380`.
public final class Entities {

  private Entities() {}

  public static void main(String[] contactPoints) {
    var config =
        ConfigFactory.parseMap(Map.of("sampo.client.contact-points", List.of(contactPoints)))
            .withFallback(ConfigFactory.load());
    ActorSystem<Void> node = ActorSystem.create(Behaviors.empty(), "shop", config);
    try {
      var cluster = Cluster.get(node);
      cluster.manager().tell(Join.create(cluster.selfMember().address()));
      ClusterSharding.get(node).init(Entity.of(Cart.TYPE, cart -> new Cart(cart.getEntityId())));

      add(node, "ada", "bread");
      var cart = add(node, "bob", "milk");
      System.out.println("run " + cart.items().size() + " of the carts");
      printCarts(node);
    } finally {
      node.terminate();
    }
  }

  /// Sends a command to a cart, on whichever node it runs.
  private static Cart.State add(ActorSystem<?> node, String cart, String item) {
    return ClusterSharding.get(node)
        .entityRefFor(Cart.TYPE, cart)
        .<Cart.State>ask(replyTo -> new Cart.Add(item, replyTo), Duration.ofSeconds(60))
        .toCompletableFuture()
        .join();
  }

  /// Reads all carts without starting them. With `changes`, the stream would follow them.
  private static void printCarts(ActorSystem<?> node) {
    DurableStateStoreRegistry.get(node)
        .getDurableStateStoreFor(SampoStateStore.class, SampoStateStore.IDENTIFIER)
        .currentChanges(Cart.TAG, Offset.noOffset())
        .runForeach(Entities::print, node)
        .toCompletableFuture()
        .join();
  }

  private static void print(DurableStateChange<Object> change) {
    if (change instanceof UpdatedDurableState<Object> cart) {
      System.out.println(cart.persistenceId() + " " + cart.value());
    }
  }
}
