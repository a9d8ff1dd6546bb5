package sampo.pekko.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static sampo.pekko.state.StoreApplication.get;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.sharding.ShardRegion.CurrentShardRegionState;
import org.apache.pekko.cluster.sharding.typed.GetShardRegionState;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.Entity;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sampo.api.ask.AskProtocol.Kind;
import sampo.client.Application;
import sampo.client.HeldRequest;
import sampo.client.TinyCluster;
import sampo.etcd.EtcdError;

/// The reason for the guide's advice to give an entity a stop message of its own: with Pekko's
/// default, an entity forgets that it shall stop if its write fails. If Pekko mends that, this
/// class fails, and the advice can go.
@Timeout(120)
final class StopMessageTest {

  private static final EntityTypeKey<String> TYPE = EntityTypeKey.create(String.class, "Basket");

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void onlyAnOwnStopMessageOutlastsAFailedWrite(boolean hasStopMessage) {
    try (var cluster = new TinyCluster()) {
      var member = cluster.start();
      var settings = new HashMap<String, Object>(Application.LONG_TIMEOUTS);
      settings.put("sampo.client.contact-points", List.of(member.address()));
      settings.put("pekko.actor.provider", "cluster");
      settings.put("pekko.cluster.jmx.enabled", "off");
      settings.put("pekko.coordinated-shutdown.run-by-actor-system-terminate", "off");
      try (var node = new StoreApplication(settings)) {
        Cluster.get(node.system).join(node.system.address());
        var replies = new AtomicInteger();
        ActorRef<String> listener =
            node.spawn(
                Behaviors.receiveMessage(_ -> {
                  replies.incrementAndGet();
                  return Behaviors.same();
                }));
        var passivation = new CompletableFuture<Runnable>();
        var self = new CompletableFuture<ActorRef<String>>();
        var basket =
            Entity.of(
                TYPE,
                entity ->
                    Behaviors.setup(context -> {
                      self.complete(context.getSelf());
                      var passivate = new ClusterSharding.Passivate<>(context.getSelf());
                      passivation.complete(() -> entity.getShard().tell(passivate));
                      return Basket.create("a", listener);
                    }));
        var sharding = ClusterSharding.get(node.system);
        sharding.init(hasStopMessage ? basket.withStopMessage(Basket.STOP) : basket);
        var write = new HeldRequest(member, Kind.TXN);
        sharding.entityRefFor(TYPE, "a").tell("bread");
        write.awaitArrival();
        passivation.join().run();
        // The shard replies after it has sent the stop message.
        assertThat(entities(node)).isOne();

        write.respond(EtcdError.NO_SPACE);

        await()
            .until(() -> {
              self.join().tell(Basket.GET);
              return replies.get() > 0 || entities(node) == 0;
            });
        assertThat(entities(node)).isEqualTo(hasStopMessage ? 0 : 1);
      }
    }
  }

  private static int entities(StoreApplication node) {
    CurrentShardRegionState state =
        get(
            AskPattern.ask(
                ClusterSharding.get(node.system).shardState(),
                (ActorRef<CurrentShardRegionState> me) -> new GetShardRegionState(TYPE, me),
                Duration.ofMinutes(1),
                node.system.scheduler()));
    return state.getShards().stream().mapToInt(shard -> shard.getEntityIds().size()).sum();
  }
}
