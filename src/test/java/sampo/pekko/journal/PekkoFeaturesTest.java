package sampo.pekko.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static sampo.pekko.journal.JournalApplication.get;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.delivery.ConsumerController;
import org.apache.pekko.actor.typed.delivery.ProducerController;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.Entity;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityRef;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.delivery.EventSourcedProducerQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import sampo.client.TinyCluster;
import sampo.client.TinyMember;

/// The features of Pekko that are built on a journal outlast their node.
@Tag("slow")
@Timeout(240)
final class PekkoFeaturesTest {

  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final String PRODUCER = "pekko.reliable-delivery.producer-controller.";

  private final TinyCluster cluster = new TinyCluster();
  private final TinyMember member = cluster.start();

  @AfterEach
  void stop() {
    cluster.close();
  }

  /// Snapshots are frequent, so that events are deleted too.
  private JournalApplication start() {
    return new JournalApplication(
        Map.of(
            "sampo.client.contact-points",
            List.of(member.address()),
            "pekko.actor.provider",
            "cluster",
            "pekko.cluster.jmx.enabled",
            false,
            "pekko.cluster.sharding.number-of-shards",
            2,
            "pekko.cluster.sharding.remember-entities",
            true,
            "pekko.cluster.sharding.remember-entities-store",
            "eventsourced",
            "pekko.cluster.sharding.snapshot-after",
            3,
            PRODUCER + "durable-queue.request-timeout",
            "60 s",
            PRODUCER + "event-sourced-durable-queue.snapshot-every",
            3));
  }

  @Test
  void rememberedEntitiesStartInANewCluster() {
    var ids = List.of("a/1", "a|2", "лес", "4", "5", "6", "7", "8", "9", "10", "11", "12", "13");
    Set<String> running = ConcurrentHashMap.newKeySet();
    try (var first = start()) {
      for (String id : ids) {
        entity(first, running, id).tell("start");
        await().until(() -> running.contains(id));
      }
    }
    running.clear();
    try (var second = start()) {
      entity(second, running, "none");
      await().until(() -> running.equals(Set.copyOf(ids)));
      assertThat(second.count("pekko/snapshots/")).isPositive();
    }
  }

  private static EntityRef<String> entity(JournalApplication node, Set<String> running, String id) {
    Cluster.get(node.system).join(Cluster.get(node.system).selfAddress());
    var type = EntityTypeKey.create(String.class, "Cart");
    var sharding = ClusterSharding.get(Adapter.toTyped(node.system));
    sharding.init(
        Entity.of(
            type,
            context -> {
              running.add(context.getEntityId());
              return Behaviors.ignore();
            }));
    return sharding.entityRefFor(type, id);
  }

  @Test
  void reliableDeliveryDeliversTheStoredMessagesOfAnEndedProducer() throws InterruptedException {
    var messages = List.of("a", "b", "c", "d", "e", "f", "g", "h", "i", "j");
    try (var first = start()) {
      var demand = connect(first, new LinkedBlockingQueue<>(), false);
      for (String message : messages) {
        var next = demand.take().askNextTo();
        get(
            AskPattern.ask(
                next,
                (ActorRef<Object> to) ->
                    new ProducerController.MessageWithConfirmation<>(message, to),
                PATIENCE,
                Adapter.toTyped(first.system).scheduler()));
      }
    }
    try (var second = start()) {
      var delivered = new LinkedBlockingQueue<String>();
      connect(second, delivered, true);
      for (String message : messages) {
        assertThat(delivered.take()).isEqualTo(message);
      }
    }
  }

  private static BlockingQueue<ProducerController.RequestNext<String>> connect(
      JournalApplication node, BlockingQueue<String> delivered, boolean confirms) {
    var queue = EventSourcedProducerQueue.<String>create(PersistenceId.ofUniqueId("producer"));
    var producer =
        Adapter.spawnAnonymous(
            node.system, ProducerController.create(String.class, "producer", Optional.of(queue)));
    var consumer = Adapter.spawnAnonymous(node.system, ConsumerController.<String>create());
    var demand = new LinkedBlockingQueue<ProducerController.RequestNext<String>>();
    var sender =
        Behaviors.<ProducerController.RequestNext<String>>receiveMessage(next -> {
          demand.add(next);
          return Behaviors.same();
        });
    var receiver =
        Behaviors.<ConsumerController.Delivery<String>>receiveMessage(delivery -> {
          delivered.add(delivery.message());
          if (confirms) {
            delivery.confirmTo().tell(ConsumerController.confirmed());
          }
          return Behaviors.same();
        });
    producer.tell(new ProducerController.Start<>(Adapter.spawnAnonymous(node.system, sender)));
    consumer.tell(new ConsumerController.Start<>(Adapter.spawnAnonymous(node.system, receiver)));
    consumer.tell(new ConsumerController.RegisterToProducerController<>(producer));
    return demand;
  }
}
