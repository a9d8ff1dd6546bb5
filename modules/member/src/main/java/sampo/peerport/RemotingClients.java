package sampo.peerport;

import com.google.common.collect.ConcurrentHashMultiset;
import com.google.common.collect.Multiset;
import io.netty.channel.Channel;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.apache.pekko.remote.RemoteActorRefProvider;
import org.apache.pekko.remote.artery.ArteryTransport;
import org.apache.pekko.remote.artery.Association;
import sampo.monitoring.metrics.Metrics;
import scala.Option;
import scala.jdk.javaapi.CollectionConverters;

/// Bounds the memory that Pekko remoting keeps for applications: one association for each actor
/// system, which Pekko would keep for hours after its process has ended. A system with the name of
/// the members' systems is no application.
///
/// 1. Above the limit, [ClientGate] rejects the handshakes of further applications.
/// 2. Remoting keeps a connection open to each application that runs, also to an idle or paused
///    one. [#sweep] quarantines an association that has had none for some time, as the
///    application's own shutdown does.
/// 3. Pekko removes the association after [#REMOVAL]. An application that was only cut off then
///    gets a new one with its next request.
public final class RemotingClients implements Extension {

  static final Duration SWEEP_INTERVAL = Duration.ofSeconds(1);
  static final Duration REMOVAL = Duration.ofSeconds(4);

  private static final String SETTING = "sampo.limits.max-remoting-clients";

  /// The heap for each application that is allowed. It takes about an eighth of that.
  private static final long HEAP_PER_CLIENT = 1 << 20;

  /// The sweeps without a connection after which an application counts as ended.
  private static final int SWEEPS = 30;

  /// The same while more than half of the places are taken.
  private static final int SWEEPS_IF_CROWDED = 3;

  private static final class Id extends AbstractExtensionId<RemotingClients> {
    @Override
    public RemotingClients createExtension(ExtendedActorSystem system) {
      return new RemotingClients(system);
    }
  }

  private static final Id ID = new Id();

  private final ExtendedActorSystem system;
  private final long limit;
  private final Multiset<InetSocketAddress> connections = ConcurrentHashMultiset.create();

  /// The consecutive sweeps that have found no connection to an application.
  private Map<Address, Integer> missed = Map.of();

  private RemotingClients(ExtendedActorSystem system) {
    var config = system.settings().config();
    this.system = system;
    this.limit =
        config.hasPath(SETTING) && !config.getString(SETTING).equals("auto")
            ? config.getInt(SETTING)
            : Runtime.getRuntime().maxMemory() / HEAP_PER_CLIENT;
  }

  public static RemotingClients of(ClassicActorSystemProvider system) {
    return ID.get(system);
  }

  /// Adds the number of applications and their limit to `metrics`.
  public void register(Metrics metrics) {
    metrics.gauge(
        "sampo_remoting_clients", "Applications that use the peer port.", () -> clients().size());
    metrics.gauge(
        "sampo_remoting_clients_limit", "Applications that may use the peer port.", () -> limit);
  }

  /// Notes a connection of this member to another process, until it is closed.
  ///
  /// @param remote the unresolved address by which remoting knows that process
  void connected(InetSocketAddress remote, Channel connection) {
    connections.add(remote);
    var _ = connection.closeFuture().addListener(_ -> connections.remove(remote));
  }

  boolean isFull() {
    return clients().size() >= limit;
  }

  /// Whether the handshake of an actor system would take another place.
  boolean isNew(Address address) {
    return isApplication(address) && !transport().remoteAddresses().contains(address);
  }

  String rejection() {
    return ("%d applications use remoting, the most that %s and the heap (SAMPO_HEAP) allow;"
            + " connect others to the client port")
        .formatted(limit, SETTING);
  }

  /// To be called at each [#SWEEP_INTERVAL].
  synchronized void sweep() {
    keepMembers();
    var clients = clients();
    int most = clients.size() > limit / 2 ? SWEEPS_IF_CROWDED : SWEEPS;
    var now = new HashMap<Address, Integer>();
    for (var client : clients) {
      var address = client.remoteAddress();
      // Pekko itself removes an association whose handshake has failed.
      var process = client.associationState().uniqueRemoteAddress();
      if (process.isDefined() && !connections.contains(socket(address))) {
        int sweeps = missed.getOrDefault(address, 0) + 1;
        if (sweeps < most) {
          now.put(address, sweeps);
        } else {
          client.quarantine("the application has ended", Option.apply(process.get().uid()), true);
        }
      }
    }
    missed = now;
  }

  /// Pekko has one [#REMOVAL] for all, and must not remove the association of a member that is
  /// about to restart.
  private void keepMembers() {
    var filter = InboundFilter.of(system);
    for (var address : CollectionConverters.asJava(transport().remoteAddresses())) {
      if (filter != null && filter.cluster().members().containsValue(address.toString())) {
        var state = transport().association(address).associationState();
        if (state.isQuarantined()) {
          state.lastUsedTimestamp().set(System.nanoTime());
        }
      }
    }
  }

  private List<Association> clients() {
    return CollectionConverters.asJava(transport().remoteAddresses()).stream()
        .filter(this::isApplication)
        .map(address -> transport().association(address))
        .filter(client -> !client.associationState().isQuarantined())
        .toList();
  }

  private boolean isApplication(Address address) {
    return !address.system().equals(system.name());
  }

  /// Another process may name any number as its port.
  private static InetSocketAddress socket(Address address) {
    return InetSocketAddress.createUnresolved(
        address.getHost().orElseThrow(), address.getPort().orElseThrow() & 0xFFFF);
  }

  private ArteryTransport transport() {
    return (ArteryTransport) ((RemoteActorRefProvider) system.provider()).transport();
  }
}
