package sampo.pekko;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.PoisonPill;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.singleton.ClusterSingletonManager;
import org.apache.pekko.cluster.singleton.ClusterSingletonManagerSettings;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.ClusterSingleton;
import org.apache.pekko.cluster.typed.Join;
import org.apache.pekko.cluster.typed.Leave;
import org.apache.pekko.cluster.typed.SingletonActor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sampo.client.Application;
import sampo.client.TinyCluster;
import sampo.client.TinyMember;

/// A cluster singleton under a lease. Two nodes that have not joined each other stand for a Pekko
/// cluster that has split, or for a node that does not wait for the handover: without the lease
/// each of them would run the singleton.
@Timeout(120)
final class SingletonLeaseTest {

  private static final String STOP = "stop";
  private static final String END = "end";
  private static final String CLASSIC_MANAGER = "a%2Fb";
  private static final Duration PATIENCE = Duration.ofSeconds(10);

  private final TinyCluster cluster = new TinyCluster();
  private final TinyMember member = cluster.start();
  private final Applications applications = new Applications();

  /// The singletons that run, by their nodes.
  private final Map<Address, ActorRef<String>> running = new ConcurrentHashMap<>();

  private final AtomicInteger overlaps = new AtomicInteger();

  /// A singleton that was asked to stop, and goes on until it gets [#END].
  private final CompletableFuture<ActorRef<String>> stopping = new CompletableFuture<>();

  private final Map<String, Object> settings = new HashMap<>(Application.LONG_TIMEOUTS);

  private volatile boolean stopsSlowly;

  @AfterEach
  void stop() {
    stopsSlowly = false;
    running.values().forEach(singleton -> singleton.tell(END));
    applications.close();
    cluster.close();
    assertThat(overlaps).hasValue(0);
  }

  /// @param retry the pause after a refusal of the lease
  private ActorSystem<Void> node(String retry, String operationTimeout) {
    settings.put("pekko.cluster.singleton.lease-retry-interval", retry);
    settings.put("pekko.coordination.lease.sampo.heartbeat-timeout", "1 h");
    settings.put("pekko.coordination.lease.sampo.lease-operation-timeout", operationTimeout);
    settings.put("pekko.coordinated-shutdown.phases.cluster-exiting.timeout", "60 s");
    settings.put("sampo.client.contact-points", List.of(member.address()));
    return applications.start(settings, Applications.documented("The lease of a Pekko cluster"));
  }

  private static void leave(ActorSystem<Void> node) {
    Cluster.get(node).manager().tell(Leave.create(node.address()));
  }

  /// @param api with the classic one, the name of the manager does not tell that of the singleton
  private void manage(ActorSystem<Void> node, String api) {
    if (api.equals("typed")) {
      var billing = SingletonActor.of(singleton(node), "billing").withStopMessage(STOP);
      var _ = ClusterSingleton.get(node).init(billing);
    } else {
      var classic = (ExtendedActorSystem) node.classicSystem();
      var named = ClusterSingletonManagerSettings.create(classic).withSingletonName("bill%20s");
      var billing = Adapter.props(() -> singleton(node));
      classic.systemActorOf(ClusterSingletonManager.props(billing, STOP, named), CLASSIC_MANAGER);
    }
  }

  private Behavior<String> singleton(ActorSystem<Void> node) {
    return Behaviors.setup(context -> {
      running.put(node.address(), context.getSelf());
      overlaps.addAndGet(running.size() - 1);
      return Behaviors.receive(String.class)
          .onMessage(
              String.class,
              message -> message.equals(STOP) && stopsSlowly,
              _ -> {
                stopping.complete(context.getSelf());
                return Behaviors.same();
              })
          .onAnyMessage(_ -> Behaviors.stopped())
          .onSignal(
              PostStop.class,
              _ -> {
                running.remove(node.address());
                return Behaviors.same();
              })
          .build();
    });
  }

  /// Starts a cluster of one node, and waits until its manager has read the key of the lease.
  private ActorSystem<Void> alone(String api, String retry, String operationTimeout) {
    var node = node(retry, operationTimeout);
    var asked = new CompletableFuture<Void>();
    ClientSystem.get(node)
        .client()
        .observe(operation ->
            _ -> {
              if (operation.equals("RANGE")) {
                asked.complete(null);
              }
            });
    Cluster.get(node).manager().tell(Join.create(node.address()));
    manage(node, api);
    await().until(asked::isDone);
    return node;
  }

  private ActorSystem<Void> alone(String api) {
    return alone(api, "200 ms", "60 s");
  }

  private void awaitOnlyOn(ActorSystem<Void> node) {
    await().untilAsserted(() -> assertThat(running).containsOnlyKeys(node.address()));
  }

  private void assertStaysOn(ActorSystem<Void> node) {
    await()
        .during(Duration.ofSeconds(2))
        .failFast("two singletons run", () -> overlaps.get() > 0)
        .untilAsserted(() -> assertThat(running).containsOnlyKeys(node.address()));
  }

  @Test
  void theSingletonRunsOnOneSideOnlyAndMovesWhenThatSideStops() {
    var east = alone("typed");
    awaitOnlyOn(east);
    var west = alone("typed", "200 ms", "2 s");
    assertStaysOn(east);

    east.terminate();

    awaitOnlyOn(west);
  }

  @ParameterizedTest
  @ValueSource(strings = {"typed", "classic"})
  @Tag("slow")
  void aNodeThatLeavesKeepsTheLeaseUntilItsSingletonHasStopped(String api) {
    stopsSlowly = true;
    var east = alone(api);
    awaitOnlyOn(east);
    var west = alone(api);

    leave(east);

    await().until(stopping::isDone);
    assertStaysOn(east);
    stopping.join().tell(END);
    awaitOnlyOn(west);
  }

  /// Its proxies would never find the singleton that starts again.
  @Test
  void aNodeThatLosesTheLeaseOfItsSingletonIsNotReadyAndEnds() {
    stopsSlowly = true;
    var node = alone("typed");
    awaitOnlyOn(node);
    var check = new SampoHealthCheck(node.classicSystem());
    assertThat(check.get().toCompletableFuture().join()).isTrue();

    deleteLeases(node);

    await().until(() -> stopping.isDone() && !check.get().toCompletableFuture().join());
    stopping.join().tell(END);
    stopsSlowly = false;
    await().until(() -> node.getWhenTerminated().toCompletableFuture().isDone());
  }

  @Test
  void aNodeThatShallNotLeaveStartsItsSingletonAgain() {
    settings.put("pekko.coordination.lease.sampo.leave-after-lost-singleton", "off");
    var node = alone("typed");
    awaitOnlyOn(node);
    var first = running.get(node.address());

    deleteLeases(node);

    await().until(() -> !running.getOrDefault(node.address(), first).equals(first));
    assertThat(CoordinatedShutdown.get(node).getShutdownReason()).isEmpty();
  }

  private static void deleteLeases(ActorSystem<Void> node) {
    var client = ClientSystem.get(node).client();
    var lease = "shop-singleton-pekko://shop/system/singletonManagerbilling";
    assertThat(client.delete("pekko/leases/" + lease).toCompletableFuture().join().getDeleted())
        .isOne();
  }

  @Test
  void aNodeThatAsksJustBeforeTheReleaseNeedsNoSecondAttempt() {
    var east = alone("typed");
    awaitOnlyOn(east);
    var west = alone("typed", "1 h", "10 m");

    leave(east);

    awaitOnlyOn(west);
  }

  @Test
  void aManagerThatHasStoppedWhileItWaitedDoesNotTakeTheLease() {
    var east = alone("classic");
    awaitOnlyOn(east);
    var west = alone("classic", "1 h", "10 m");
    var manager = west.classicSystem().actorSelection("/system/" + CLASSIC_MANAGER);
    manager.tell(PoisonPill.getInstance(), null);
    await()
        .untilAsserted(
            () -> assertThat(manager.resolveOne(PATIENCE)).failsWithin(PATIENCE.multipliedBy(2)));

    Applications.stop(east);

    awaitOnlyOn(alone("classic"));
  }
}
