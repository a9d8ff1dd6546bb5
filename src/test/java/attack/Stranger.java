package attack;

import com.typesafe.config.ConfigFactory;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import process.fixture.Member;
import sampo.remoting.StalledConnections;

/// A plain Pekko process with the system name of members. It knows the messages of members, but is
/// none, and has none of their secrets.
final class Stranger implements AutoCloseable {

  final ActorSystem<Void> system;

  Stranger() {
    this(Map.of());
  }

  /// @param more settings of its actor system
  Stranger(Map<String, Object> more) {
    var own =
        ConfigFactory.parseMap(
            Map.of(
                "pekko.actor.provider",
                "cluster",
                "pekko.remote.artery.canonical.hostname",
                "127.0.0.1",
                "pekko.remote.artery.canonical.port",
                0,
                "pekko.coordinated-shutdown.phases.actor-system-terminate.timeout",
                "1 s",
                "pekko.loggers",
                List.of("org.apache.pekko.event.slf4j.Slf4jLogger"),
                "pekko.actor.serializers.sampo-raft",
                "sampo.wire.RaftSerializer",
                "pekko.actor.serialization-bindings",
                Map.of(
                    "\"actors.peers.PeerMessage\"",
                    "sampo-raft",
                    "\"actors.peers.JoinRequests$Join\"",
                    "sampo-raft")));
    this.system =
        Adapter.toTyped(
            org.apache.pekko.actor.ActorSystem.create(
                "sampo",
                ConfigFactory.parseMap(more)
                    .withFallback(own)
                    .withFallback(ConfigFactory.defaultReference())
                    .resolve()));
    StalledConnections.abortAtEndOf(system);
  }

  static String address(Member member) {
    return "pekko://sampo@127.0.0.1:" + member.flags().peerPort();
  }

  /// An actor of a member.
  ActorRef actor(Member member, String path) {
    return provider().resolveActorRef(address(member) + path);
  }

  /// An actor of this process, to be named as sender.
  ActorRef self() {
    return Adapter.toClassic(system.deadLetters());
  }

  private org.apache.pekko.actor.ActorRefProvider provider() {
    return ((ExtendedActorSystem) Adapter.toClassic(system)).provider();
  }

  @Override
  public void close() {
    system.terminate();
    system
        .getWhenTerminated()
        .toCompletableFuture()
        .orTimeout(Member.TIMEOUT.toSeconds(), TimeUnit.SECONDS)
        .join();
  }
}
