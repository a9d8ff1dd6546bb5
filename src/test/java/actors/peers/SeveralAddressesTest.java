package actors.peers;

import static org.assertj.core.api.Assertions.assertThat;

import actors.Guardian;
import actors.PeerSystems;
import actors.Raft;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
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
import org.apache.pekko.stream.javadsl.Keep;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.stream.javadsl.Tcp;
import org.apache.pekko.util.ByteString;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import process.fixture.Member;
import sampo.raft.MemberId;
import scala.Tuple2;
import scala.jdk.javaapi.CollectionConverters;

/// The name of a peer may have addresses at which the peer does not listen, or none.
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
        .until(() -> {
          peers.tell(RECEIVER, new Raft.Heartbeat(SENDER, 1, 0, 1));
          return received.isDone();
        });
  }

  /// The listener only accepts, as any process that has taken over an address may.
  @Test
  void theLastAddressServesUntilTheNameHasAnother() throws IOException {
    int port = URI.create(systems.address(2)).getPort();
    ActorSystem<Void> sender = systems.start(1, Behaviors.empty());
    try (var listener = new ServerSocket(port, 8, InetAddress.ofLiteral("127.0.0.1"))) {
      listener.setSoTimeout((int) Member.TIMEOUT.toMillis());
      resolve(sender, "127.0.0.1");
      connect(sender, listener).close();
      resolve(sender);
      try (var connection = connect(sender, listener)) {
        connection.setSoTimeout((int) Member.TIMEOUT.toMillis());
        resolve(sender, "127.0.0.2");
        assertThat(connection.getInputStream().read()).isEqualTo(-1);
      }
    }
  }

  /// Opens a connection as remoting does, and returns its other end.
  private static Socket connect(ActorSystem<?> system, ServerSocket listener) throws IOException {
    var flow = Tcp.get(system).outgoingConnection(NAME, listener.getLocalPort());
    Source.<ByteString>never()
        .viaMat(flow, Keep.right())
        .to(Sink.ignore())
        .run(system)
        .toCompletableFuture()
        .join();
    return listener.accept();
  }

  private Behavior<Void> receiver() {
    Behavior<Raft.Message> raft =
        Behaviors.receiveMessage(message -> {
          received.complete(message);
          return Behaviors.same();
        });
    return Behaviors.setup(context -> {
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
