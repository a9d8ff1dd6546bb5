package actors.peers;

import actors.Guardian;
import actors.PeerSystems;
import actors.Raft;
import java.net.InetAddress;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.io.Dns;
import org.apache.pekko.io.SimpleDnsCache;
import org.apache.pekko.io.dns.ARecord;
import org.apache.pekko.io.dns.CachePolicy;
import org.apache.pekko.io.dns.DnsProtocol;
import org.apache.pekko.io.dns.ResourceRecord;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import sampo.raft.MemberId;
import scala.Tuple2;
import scala.jdk.javaapi.CollectionConverters;

/// The name of a peer may have addresses at which the peer does not listen.
final class SeveralAddressesTest {

  private static final MemberId SENDER = new MemberId(1);
  private static final MemberId RECEIVER = new MemberId(2);
  private static final String NAME = "localhost";

  @AutoClose private final PeerSystems systems = PeerSystems.of(7, 2);
  private final CompletableFuture<Raft.Message> received = new CompletableFuture<>();

  @Test
  void aPeerIsReachedAtTheLastAddressOfItsName() {
    int port = URI.create(systems.address(2)).getPort();
    systems
        .cluster()
        .follow(Map.of(SENDER, systems.address(1), RECEIVER, "pekko://sampo@" + NAME + ":" + port));
    systems.start(
        2,
        receiver(),
        Map.of(
            "pekko.remote.artery.canonical.hostname",
            NAME,
            "pekko.remote.artery.bind.hostname",
            "127.0.0.1"));
    ActorSystem<Void> sender = systems.start(1, Behaviors.empty());
    resolve(sender, "127.0.0.2", "127.0.0.3", "127.0.0.1");
    Peers<Raft.Rpc> peers = RemotePeers.of(sender, systems.cluster(), Guardian.RAFT_PATH);

    Awaitility.await()
        .atMost(Duration.ofSeconds(60))
        .until(
            () -> {
              peers.tell(RECEIVER, new Raft.Heartbeat(SENDER, 1, 0, 1));
              return received.isDone();
            });
  }

  private Behavior<Void> receiver() {
    Behavior<Raft.Message> raft =
        Behaviors.receiveMessage(
            message -> {
              received.complete(message);
              return Behaviors.same();
            });
    return Behaviors.setup(
        context -> {
          context.spawn(raft, Guardian.RAFT_NAME);
          return Behaviors.empty();
        });
  }

  /// Fills the resolver's cache, because a hosts file would apply to all tests in this JVM.
  private static void resolve(ActorSystem<?> system, String... addresses) {
    var ttl = CachePolicy.Ttl$.MODULE$.effectivelyForever();
    var records =
        Stream.of(addresses)
            .<ResourceRecord>map(each -> new ARecord(NAME, ttl, InetAddress.ofLiteral(each)))
            .toList();
    var cache = (SimpleDnsCache) Dns.get(system).cache();
    cache.put(
        new Tuple2<>(NAME, DnsProtocol.resolve(NAME).requestType()),
        DnsProtocol.Resolved$.MODULE$.apply(NAME, CollectionConverters.asScala(records).toList()),
        ttl);
  }
}
