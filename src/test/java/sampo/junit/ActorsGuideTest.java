package sampo.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.PreRestart;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.client.SampoClient;
import sampo.client.WatchUpdate;
import sampo.cluster.SampoCluster;
import sampo.etcd.mvccpb.Event;
import sampo.pekko.ask.SampoStore;
import sampo.pekko.ask.Store;

/// Runs the Java examples of the guide for actors over gRPC, which [GuideTextTest] compares with
/// this source. Only it finds an example that compiles but fails.
@Tag("slow")
@Sampo
@Timeout(120)
final class ActorsGuideTest {

  private static final Logger log = LoggerFactory.getLogger(ActorsGuideTest.class);
  private static final Duration timeout = Duration.ofSeconds(15);

  private ActorTestKit testKit;
  private ActorRef<Store.Command> store;

  @BeforeEach
  void start(URI member) {
    var settings = Map.of("sampo.client.endpoints", List.of(member.toString()));
    testKit = ActorTestKit.create(ConfigFactory.parseMap(settings));
    store = storeOf(testKit.system());
  }

  @AfterEach
  void stop() {
    testKit.shutdownTestKit();
  }

  private static ActorRef<Store.Command> storeOf(ActorSystem<?> system) {
    ActorRef<Store.Command> store = SampoStore.get(system).ref();
    return store;
  }

  private CompletionStage<Store.GetReply> read(ActorSystem<?> system) {
    CompletionStage<Store.GetReply> reply =
        AskPattern.ask(
            store, replyTo -> new Store.Get("orders/7", replyTo), timeout, system.scheduler());
    return reply;
  }

  record Ordered(String outcome) {}

  static Behavior<Ordered> ordering(ActorRef<Store.Command> store, ActorRef<Ordered> customer) {
    return Behaviors.setup(context -> {
      context.ask(
          Store.TxnReply.class,
          store,
          Duration.ofSeconds(15),
          replyTo ->
              new Store.Txn(txn -> txn.ifAbsent("orders/7").put("orders/7", "bread"), replyTo),
          (reply, noReply) ->
              switch (reply) {
                case Store.Committed done -> new Ordered(done.succeeded() ? "placed" : "duplicate");
                case Store.Rejected no -> new Ordered("not placed: " + no.cause().getMessage());
                case Store.OutcomeUnknown unknown -> new Ordered("perhaps placed");
                case null -> new Ordered("perhaps placed");
              });
      return Behaviors.receiveMessage(ordered -> {
        customer.tell(ordered);
        return Behaviors.stopped();
      });
    });
  }

  @Test
  void anActorAsks() {
    TestProbe<Ordered> customer = testKit.createTestProbe();
    for (String outcome : List.of("placed", "duplicate")) {
      testKit.spawn(ordering(store, customer.ref()));
      customer.expectMessage(new Ordered(outcome));
    }
    var found = (Store.Found) read(testKit.system()).toCompletableFuture().join();
    assertThat(found.text()).isEqualTo("bread");
  }

  @Test
  void aProbeStandsInForTheStore() {
    TestProbe<Ordered> customer = testKit.createTestProbe();

    TestProbe<Store.Command> store = testKit.createTestProbe();
    testKit.spawn(ordering(store.ref(), customer.ref()));
    var txn = store.expectMessageClass(Store.Txn.class);
    txn.replyTo().tell(new Store.OutcomeUnknown(txn, new RuntimeException("no response")));
    customer.expectMessage(new Ordered("perhaps placed"));
  }

  static Behavior<Store.SubscriptionEvent> following(
      ActorRef<Store.Command> store, Consumer<WatchUpdate> cache) {
    return Behaviors.setup(context -> {
      store.tell(new Store.Subscribe("config/", context.getSelf()));
      return Behaviors.receive(Store.SubscriptionEvent.class)
          .onMessage(
              Store.Update.class,
              update -> {
                cache.accept(update.change());
                update.confirm(); // asks for the next one
                return Behaviors.same();
              })
          .onMessage(Store.Rejected.class, ended -> Behaviors.stopped())
          .build();
    });
  }

  @Test
  void anActorSubscribes(SampoClient client) {
    Map<String, String> seen = new ConcurrentHashMap<>();
    var isListed = new AtomicBoolean();
    testKit.spawn(
        following(
            store,
            change -> {
              isListed.set(true);
              if (change instanceof WatchUpdate.Events changes) {
                for (Event event : changes.events()) {
                  var pair = event.getKv();
                  seen.put(pair.getKey().toStringUtf8(), pair.getValue().toStringUtf8());
                }
              }
            }));
    await().untilTrue(isListed);

    client.put("config/color", "red");

    await().until(() -> seen.equals(Map.of("config/color", "red")));
  }

  static Behavior<Store.OwnerEvent> leading(ActorRef<Store.Command> store, Job job) {
    return Behaviors.setup(context -> {
      store.tell(new Store.Acquire("billing", "node-1", context.getSelf()));
      return Behaviors.receive(
          (unused, event) -> {
            switch (event) {
              case Store.Acquired won -> job.start(won.fencingToken());
              case Store.Lost lost -> job.stop();
              case Store.Rejected no -> throw new IllegalStateException(no.cause());
            }
            return Behaviors.same();
          },
          (unused, signal) -> {
            if (signal instanceof PostStop || signal instanceof PreRestart) {
              job.stop(); // an actor that stops gets no Lost
            }
            return Behaviors.same();
          });
    });
  }

  private static final class Job {
    volatile long token;

    void start(long fencingToken) {
      token = fencingToken;
    }

    void stop() {
      token = 0;
    }
  }

  @Test
  void anActorLeadsUntilItStops() {
    var first = new Job();
    var second = new Job();
    var leader = testKit.spawn(leading(store, first));
    await().until(() -> first.token > 0);
    long token = first.token;
    testKit.spawn(leading(store, second));

    testKit.stop(leader);

    await().until(() -> second.token > token);
    assertThat(first.token).as("the token of the job that has stopped").isZero();
  }

  /// `SampoClusterTest` runs these calls.
  static void observe(ActorSystem<?> system) {
    SampoCluster.get(system)
        .member()
        .ifPresent(member -> {
          member.whenReady().thenRun(() -> log.info("{} serves", member.name()));
          member.whenStopped().whenComplete((stopped, failure) -> system.terminate());
        });
  }
}
