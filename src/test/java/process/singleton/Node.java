package process.singleton;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.StreamSupport;
import org.apache.pekko.actor.AddressFromURIString;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.ClusterEvent.CurrentClusterState;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.ClusterSingleton;
import org.apache.pekko.cluster.typed.JoinSeedNodes;
import org.apache.pekko.cluster.typed.SingletonActor;
import org.apache.pekko.coordination.lease.javadsl.LeaseProvider;

/// A node of the Pekko cluster, in a process of its own. Its configuration is that of the
/// documentation, with shorter times. It ends when the split-brain resolver says so.
final class Node {

  static final int PORT = 25520;

  private static final String LEASE = "pekko.coordination.lease.sampo";

  private static final String SHORTER_TIMES =
      """
      pekko {
        actor.provider = cluster
        loggers = ["org.apache.pekko.event.slf4j.Slf4jLogger"]
        coordinated-shutdown.exit-jvm = on
        coordination.lease.sampo {
          heartbeat-timeout = 6 s
          heartbeat-interval = 1 s
        }
        coordination.lease.sampo-resolver.heartbeat-timeout = 6 s
        cluster {
          failure-detector.acceptable-heartbeat-pause = 2 s
          split-brain-resolver {
            stable-after = 3 s
            # A busy machine looks like an unstable network.
            down-all-when-unstable = off
          }
          singleton.lease-retry-interval = 500 ms
        }
      }
      """;

  private Node() {}

  private static Config documented() throws IOException {
    var page = Files.readString(Path.of("docs", "guides", "pekko.md"));
    int section = page.indexOf("## The lease of a Pekko cluster");
    int first = page.indexOf("```hocon", section) + "```hocon".length();
    return ConfigFactory.parseString(page.substring(first, page.indexOf("```", first)));
  }

  /// @param arguments the host of this node, the contact point of a member of Sampo, the file for
  ///   claims, and the hosts of all nodes
  public static void main(String[] arguments) throws IOException {
    var nodes = List.of(arguments).subList(3, arguments.length);
    var config =
        ConfigFactory.parseMap(
                Map.of(
                    "pekko.remote.artery.canonical.hostname",
                    arguments[0],
                    "pekko.remote.artery.canonical.port",
                    PORT,
                    "sampo.client.contact-points",
                    List.of(arguments[1])))
            .withFallback(ConfigFactory.parseString(SHORTER_TIMES))
            .withFallback(documented())
            .withFallback(ConfigFactory.load());
    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "shop", config);
    var seeds =
        nodes.stream()
            .map(host -> AddressFromURIString.parse("pekko://shop@%s:%d".formatted(host, PORT)))
            .toList();
    Cluster.get(system).manager().tell(new JoinSeedNodes(seeds));
    var _ =
        ClusterSingleton.get(system)
            .init(SingletonActor.of(singleton(Path.of(arguments[2])), "billing"));
  }

  private enum Work {
    WORK
  }

  /// Works only while the node holds the lease of the singleton, and records each time that it may.
  private static Behavior<Void> singleton(Path claims) {
    Behavior<Object> working =
        Behaviors.withTimers(timers -> {
          timers.startTimerWithFixedDelay(Work.WORK, Duration.ofMillis(10));
          return Behaviors.setup(context -> working(context, claims));
        });
    return working.narrow();
  }

  private static Behavior<Object> working(ActorContext<Object> context, Path claims) {
    var cluster = Cluster.get(context.getSystem());
    var self = cluster.selfMember().address();
    // The lease that the manager of the singleton has acquired.
    var name =
        "%s-singleton-%s".formatted(context.getSystem().name(), context.getSelf().path().parent());
    var lease = LeaseProvider.get(context.getSystem()).getLease(name, LEASE, self.hostPort());
    var holder = self.host().get() + "-" + System.nanoTime();
    return Behaviors.receiveMessage(_ -> {
      long before = System.nanoTime();
      if (lease.checkLease()) {
        long after = System.nanoTime();
        append(claims, new Claim(holder, agreeing(cluster.state()), before, after));
      }
      return Behaviors.same();
    });
  }

  /// The number of nodes that are up, and know that all of these are.
  private static int agreeing(CurrentClusterState state) {
    return (int)
        StreamSupport.stream(state.getMembers().spliterator(), false)
            .filter(node -> node.status().equals(MemberStatus.up()))
            .filter(node -> state.getSeenBy().contains(node.address()))
            .count();
  }

  private static void append(Path claims, Claim claim) throws IOException {
    var _ =
        Files.writeString(
            claims, claim.line() + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
  }
}
