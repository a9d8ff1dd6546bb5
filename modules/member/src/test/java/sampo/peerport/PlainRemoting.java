package sampo.peerport;

import com.typesafe.config.ConfigFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.InternalActorRef;
import sampo.remoting.StalledConnections;

/// Actor systems with Pekko's own remoting, and none of the classes of a member.
final class PlainRemoting implements AutoCloseable {

  /// Timeouts that a slow or suspended machine does not reach, so that no message is lost.
  static final Map<String, Object> LONG_TIMEOUTS =
      Map.of(
          "pekko.remote.artery.advanced.handshake-timeout", "90s",
          "pekko.remote.artery.advanced.tcp.connection-timeout", "90s");

  private static final String SETTINGS =
      """
      pekko.actor.provider = remote
      pekko.loglevel = OFF
      pekko.stdout-loglevel = OFF
      pekko.remote.artery.canonical { hostname = 127.0.0.1, port = 0 }
      pekko.remote.artery.advanced.shutdown-flush-timeout = 10ms
      """;

  private final List<ActorSystem> started = new ArrayList<>();

  ActorSystem start(Map<String, ?> settings) {
    var config =
        ConfigFactory.parseMap(settings)
            .withFallback(ConfigFactory.parseMap(LONG_TIMEOUTS))
            .withFallback(ConfigFactory.parseString(SETTINGS))
            .withFallback(ConfigFactory.defaultReference());
    started.add(ActorSystem.create("application", config));
    StalledConnections.abortAtEndOf(started.getLast());
    return started.getLast();
  }

  /// The reference by which a system sends to a path without a selection.
  static InternalActorRef resolve(ClassicActorSystemProvider system, String path) {
    return (InternalActorRef)
        ((ExtendedActorSystem) system.classicSystem()).provider().resolveActorRef(path);
  }

  /// The number of messages and connections that a member has rejected.
  static double refusals(ClassicActorSystemProvider member) {
    return RefusedMessages.of(InboundFilter.of(member));
  }

  @Override
  public void close() {
    started.forEach(ActorSystem::terminate);
    started.forEach(system -> system.getWhenTerminated().toCompletableFuture().join());
  }
}
