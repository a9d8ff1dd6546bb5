package sampo.peerport;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.jspecify.annotations.Nullable;
import sampo.monitoring.metrics.Metrics;
import sampo.raft.MemberId;

/// The metrics about the messages of Raft between this member and its peers: sizes, round trips and
/// unanswered heartbeats. Thread-safe.
public final class PeerTraffic implements Extension {

  private static final class Id extends AbstractExtensionId<PeerTraffic> {
    @Override
    public PeerTraffic createExtension(ExtendedActorSystem system) {
      return new PeerTraffic();
    }
  }

  private static final Id ID = new Id();

  /// The size of a jumbo frame.
  private static final int LARGEST_PACKET = 9000;

  private final Map<Address, LongAdder> sent = new ConcurrentHashMap<>();
  private final Map<MemberId, LongAdder> received = new ConcurrentHashMap<>();
  private final LongAdder largeMessages = new LongAdder();

  private volatile @Nullable UnansweredHeartbeats unanswered;
  private final RoundTrips roundTrips = new RoundTrips(System::nanoTime);

  private PeerTraffic() {}

  /// The instance of an actor system.
  public static PeerTraffic of(ClassicActorSystemProvider system) {
    return ID.get(system);
  }

  void sent(Address to, int bytes) {
    sent.computeIfAbsent(to, _ -> new LongAdder()).add(bytes);
  }

  void received(MemberId from, int bytes) {
    received.computeIfAbsent(from, _ -> new LongAdder()).add(bytes);
  }

  /// Notes any message of a peer.
  void arrived(int bytes) {
    if (bytes > LARGEST_PACKET) {
      largeMessages.increment();
    }
  }

  /// The number of received messages of more than one packet. It grows while a large entry or a
  /// snapshot arrives over a thin link, but not over one with a wrong MTU.
  public long largeMessages() {
    return largeMessages.sum();
  }

  /// Called when a peer has answered a heartbeat.
  void answered(MemberId from) {
    var registered = unanswered;
    if (registered != null) {
      registered.answered(from);
    }
  }

  RoundTrips roundTrips() {
    return roundTrips;
  }

  /// The latest round trips of heartbeats, if this member leads.
  public Map<MemberId, Duration> latestRoundTrips() {
    return roundTrips.latest();
  }

  /// Adds these metrics to `metrics`.
  ///
  /// @param members returns the members, by the addresses of their actor systems
  public void register(
      Metrics metrics, Supplier<Map<String, MemberId>> members, UnansweredHeartbeats heartbeats) {
    unanswered = heartbeats;
    metrics.counters(
        "etcd_network_peer_sent_failures_total",
        "Heartbeats of this member, while it leads, to a member that answers none.",
        "To",
        () ->
            heartbeats.counts().entrySet().stream()
                .collect(
                    Collectors.toMap(
                        peer -> Long.toHexString(peer.getKey().value()),
                        peer -> (double) peer.getValue())));
    roundTrips.register(metrics, address -> members.get().get(address.toString()));
    metrics.counters(
        "etcd_network_peer_sent_bytes_total",
        "Bytes sent to each other member.",
        "To",
        () -> {
          var peers = members.get();
          return bytes(sent, address -> peers.get(address.toString()));
        });
    metrics.counters(
        "etcd_network_peer_received_bytes_total",
        "Bytes received from each other member.",
        "From",
        () -> bytes(received, member -> member));
  }

  private static <K> Map<String, Double> bytes(
      Map<K, LongAdder> counts, java.util.function.Function<K, MemberId> member) {
    return counts.entrySet().stream()
        .filter(count -> member.apply(count.getKey()) != null)
        .collect(
            Collectors.toMap(
                count -> Long.toHexString(member.apply(count.getKey()).value()),
                count -> (double) count.getValue().sum()));
  }
}
