package sample;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.ClusterSingleton;
import org.apache.pekko.cluster.typed.Join;
import org.apache.pekko.cluster.typed.SingletonActor;

/// A cluster singleton that runs only on a node which has a lease of Sampo. The file
/// `application.conf` says so.
///
/// Both nodes of the cluster are in this process. The first one ends, and the singleton moves to
/// the second one. The argument is the address of a member of Sampo, such as `127.0.0.1:2380`.
public final class Singleton {

  /// The nodes on which the singleton has started, in this order.
  private static final BlockingQueue<ActorSystem<?>> STARTS = new LinkedBlockingQueue<>();

  private Singleton() {}

  private static Behavior<Void> singleton() {
    return Behaviors.setup(
        context -> {
          STARTS.add(context.getSystem());
          return Behaviors.empty();
        });
  }

  /// Starts a node.
  ///
  /// @param seed the address of a node of the cluster; null for the first node
  private static ActorSystem<Void> node(Config config, Address seed) {
    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "shop", config);
    var cluster = Cluster.get(system);
    cluster.manager().tell(Join.create(seed == null ? address(system) : seed));
    ClusterSingleton.get(system).init(SingletonActor.of(singleton(), "billing"));
    return system;
  }

  private static Address address(ActorSystem<?> system) {
    return Cluster.get(system).selfMember().address();
  }

  public static void main(String[] contactPoints) throws InterruptedException {
    var config =
        ConfigFactory.parseMap(Map.of("sampo.client.contact-points", List.of(contactPoints)))
            .withFallback(ConfigFactory.load());
    var first = node(config, null);
    var second = node(config, address(first));
    // A node that leaves hands its singleton over only to a node that is up.
    var isUp = new CountDownLatch(1);
    org.apache.pekko.cluster.Cluster.get(second).registerOnMemberUp(isUp::countDown);
    isUp.await();
    var owner = STARTS.take();
    System.out.println("run 1 of the singleton on " + address(owner));
    owner.terminate();
    System.out.println("run 2 of the singleton on " + address(STARTS.take()));
    first.terminate();
    second.terminate();
  }
}
