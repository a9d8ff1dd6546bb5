package actors;

import actors.peers.Handshake;
import actors.peers.PeerAddresses;
import actors.snapshot.SnapshotTransfer;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.apache.pekko.actor.AddressFromURIString;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.setup.ActorSystemSetup;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import process.fixture.Ports;
import sampo.api.ask.AskProtocol;
import sampo.config.ApplicationConf;
import sampo.peerport.InboundFilter;
import sampo.peerport.MemberRefProvider;
import sampo.raft.MemberId;

/// The actor systems of members, with the remoting of a release and no actors yet. Their ids are 1,
/// 2 and so on.
public final class PeerSystems implements AutoCloseable {

  private static final String COMPRESSION = "pekko.remote.artery.advanced.compression.";
  private static final Duration AT_ONCE = Duration.ofMillis(20);

  private final PeerAddresses cluster;
  private final List<ActorSystem<?>> started = new ArrayList<>();

  private PeerSystems(PeerAddresses cluster) {
    this.cluster = cluster;
  }

  public static PeerSystems of(long clusterId, int size) {
    return new PeerSystems(
        new PeerAddresses(
            clusterId,
            LongStream.rangeClosed(1, size)
                .boxed()
                .collect(
                    Collectors.toMap(
                        MemberId::new, _ -> "pekko://sampo@127.0.0.1:" + Ports.free()))));
  }

  /// Members that were started with the same addresses, but for another cluster.
  public PeerSystems inCluster(long clusterId) {
    return new PeerSystems(new PeerAddresses(clusterId, cluster.members()));
  }

  public PeerAddresses cluster() {
    return cluster;
  }

  public String address(long id) {
    return String.valueOf(cluster.members().get(new MemberId(id)));
  }

  /// Starts the actor system of a member.
  public <T> ActorSystem<T> start(long id, Behavior<T> guardian) {
    return start(id, guardian, Map.of());
  }

  /// Starts the actor system of a member with other settings.
  public <T> ActorSystem<T> start(long id, Behavior<T> guardian, Map<String, Object> settings) {
    var inboundFilter =
        new InboundFilter(
            cluster,
            new MemberId(id),
            _ -> false,
            () -> true,
            Map.of(
                Guardian.RAFT_PATH, Raft.Rpc.class,
                Handshake.PATH, Handshake.Rpc.class,
                SnapshotTransfer.PATH, SnapshotTransfer.Rpc.class),
            Map.of(AskProtocol.PATH, AskProtocol::isRequest));
    ActorSystem<T> system =
        ActorSystem.create(
            guardian,
            "sampo",
            ActorSystemSetup.create(
                    BootstrapSetup.create(
                        ConfigFactory.parseMap(settings).withFallback(config(address(id)))))
                .withSetup(inboundFilter));
    started.add(system);
    return system;
  }

  /// The configuration of a release, except that Artery compresses paths within milliseconds
  /// instead of a minute.
  private static Config config(String address) {
    return ConfigFactory.parseMap(
            Map.of(
                "pekko.actor.provider",
                MemberRefProvider.class.getName(),
                "pekko.remote.artery.canonical.hostname",
                "127.0.0.1",
                "pekko.remote.artery.canonical.port",
                AddressFromURIString.parse(address).getPort().orElseThrow(),
                COMPRESSION + "actor-refs.advertisement-interval",
                AT_ONCE,
                COMPRESSION + "manifests.advertisement-interval",
                AT_ONCE))
        .withFallback(ApplicationConf.load());
  }

  @Override
  public void close() {
    started.forEach(ActorSystem::terminate);
    started.forEach(system -> system.getWhenTerminated().toCompletableFuture().join());
  }
}
