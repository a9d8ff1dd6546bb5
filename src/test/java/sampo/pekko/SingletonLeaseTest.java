package sampo.pekko;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.ClusterSingleton;
import org.apache.pekko.cluster.typed.Join;
import org.apache.pekko.cluster.typed.SingletonActor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import sampo.client.Application;
import sampo.client.TinyCluster;
import sampo.client.TinyMember;

/// A cluster singleton under a lease, in a Pekko cluster that has split into two. Without the lease
/// each of them would run the singleton.
@Timeout(120)
final class SingletonLeaseTest {

  private final TinyCluster cluster = new TinyCluster();
  private final TinyMember member = cluster.start();

  /// The names of the nodes on which the singleton runs.
  private final Set<String> running = ConcurrentHashMap.newKeySet();

  private final ActorSystem<Void> east = node("east");
  private final ActorSystem<Void> west = node("west");

  @AfterEach
  void stop() {
    east.terminate();
    west.terminate();
    cluster.close();
  }

  private ActorSystem<Void> node(String name) {
    var config =
        ConfigFactory.parseMap(
                Map.of(
                    "pekko.actor.provider",
                    "cluster",
                    "pekko.remote.artery.canonical.hostname",
                    "127.0.0.1",
                    "pekko.remote.artery.canonical.port",
                    0,
                    "pekko.cluster.jmx.multi-mbeans-in-same-jvm",
                    "on",
                    "pekko.cluster.singleton.lease-retry-interval",
                    "200 ms",
                    "pekko.coordination.lease.sampo.heartbeat-timeout",
                    "10 m",
                    "pekko.coordination.lease.sampo.lease-operation-timeout",
                    "60 s",
                    "pekko.coordinated-shutdown.phases.cluster-exiting.timeout",
                    "60 s",
                    "pekko.loggers",
                    List.of("org.apache.pekko.event.slf4j.Slf4jLogger"),
                    "sampo.client.contact-points",
                    List.of(member.address())))
            .withFallback(ConfigFactory.parseMap(Application.LONG_TIMEOUTS))
            .withFallback(Applications.documented("The lease of a Pekko cluster"))
            .withFallback(ConfigFactory.defaultReference())
            .resolve();
    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "shop", config);
    var joined = Cluster.get(system);
    joined.manager().tell(Join.create(joined.selfMember().address()));
    var _ = ClusterSingleton.get(system).init(SingletonActor.of(singleton(name), "billing"));
    return system;
  }

  private Behavior<Void> singleton(String node) {
    return Behaviors.setup(
        _ -> {
          running.add(node);
          return Behaviors.receive(Void.class)
              .onSignal(
                  PostStop.class,
                  _ -> {
                    running.remove(node);
                    return Behaviors.same();
                  })
              .build();
        });
  }

  @Test
  void theSingletonRunsOnOneSideOnlyAndMovesWhenThatSideStops() {
    await().until(() -> !running.isEmpty());
    await().during(Duration.ofSeconds(2)).untilAsserted(() -> assertThat(running).hasSize(1));
    var first = running.iterator().next();
    var other = first.equals("east") ? "west" : "east";

    (first.equals("east") ? east : west).terminate();

    await().untilAsserted(() -> assertThat(running).containsExactly(other));
  }
}
