package sampo.peerport;

import actors.peers.PeerMessage;
import java.net.InetSocketAddress;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;
import org.apache.pekko.actor.ActorRef;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.monitoring.metrics.Metrics;
import sampo.monitoring.metrics.RateLimit;

/// Counts what the [InboundFilter] has refused, and logs one line for each kind every ten seconds
/// at most. So no process can fill the log of a member. Thread-safe.
public final class Refusals {

  /// It has its released name, which users have in their logging configurations.
  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.remoting.peerport.Refusals");

  /// The maximum length of a text from another process in a line of the log.
  private static final int MAX_TEXT = 200;

  /// The reason of a refusal.
  enum Kind {
    /// A message between members whose sender is no peer of this member, and says where it runs.
    STRANGER,
    /// The same, without an address.
    UNKNOWN_STRANGER,
    /// A message that the actor does not take from other processes.
    MESSAGE,
    /// A connection that takes too much, or does not carry messages.
    CONNECTION;

    /// The value of the metric's label.
    String label() {
      return switch (this) {
        case STRANGER, UNKNOWN_STRANGER -> "identity";
        case MESSAGE -> "message";
        case CONNECTION -> "connection";
      };
    }
  }

  /// The refused messages of a kind.
  private record Tally(LongAdder count, RateLimit lines) {}

  private final Map<Kind, Tally> tallies = new EnumMap<>(Kind.class);

  public Refusals() {
    for (Kind kind : Kind.values()) {
      tallies.put(kind, new Tally(new LongAdder(), new RateLimit(System::nanoTime)));
    }
  }

  /// Adds the number of refused messages to `metrics`.
  public void register(Metrics metrics) {
    metrics.counters(
        "sampo_peer_refused_messages_total",
        "Refused at the peer port: identity, messages sent by no peer of this member; message,"
            + " messages not taken from other processes; connection, connections that were ended.",
        "reason",
        this::counts);
  }

  private Map<String, Double> counts() {
    return tallies.entrySet().stream()
        .collect(
            Collectors.toMap(
                entry -> entry.getKey().label(),
                entry -> (double) entry.getValue().count().sum(),
                Double::sum));
  }

  /// Notes a message between members whose sender is no peer of this member.
  void stranger(PeerMessage message, long clusterId, @Nullable ActorRef sender) {
    String address = addressOf(sender);
    if (isDue(address == null ? Kind.UNKNOWN_STRANGER : Kind.STRANGER)) {
      LOGGER.warn(
          "refused a message of member {} in cluster {}, at {}, for member {}: this member belongs"
              + " to cluster {}. If it is one of ours, start it with the same --initial-cluster and"
              + " --initial-cluster-token as the others; if not, see \"The peer port\" in"
              + " docs/operations.md",
          message.body().from(),
          Long.toHexString(message.clusterId()),
          address == null ? "an unknown address" : address,
          message.to(),
          Long.toHexString(clusterId));
    }
  }

  /// Notes a message that the actor at `path` does not take from its sender.
  void message(String path, Object message, @Nullable ActorRef sender) {
    if (isDue(Kind.MESSAGE)) {
      String address = addressOf(sender);
      LOGGER.warn(
          "refused a {} for {} from {}: no member sends it. An application asks members through"
              + " SampoClient; see \"The peer port\" in docs/operations.md",
          message.getClass().getSimpleName().toLowerCase(Locale.ROOT),
          cut(path),
          address == null ? "an unknown address" : address);
    }
  }

  /// Notes a connection that this member has ended. The first words are those of etcd.
  void connection(InetSocketAddress remote, String why) {
    if (isDue(Kind.CONNECTION)) {
      LOGGER.warn("rejected connection on peer endpoint of {}: {}", remote, cut(why));
    }
  }

  private static @Nullable String addressOf(@Nullable ActorRef sender) {
    return sender == null || sender.path().address().hasLocalScope()
        ? null
        : cut(sender.path().address().toString());
  }

  private static String cut(String text) {
    return text.length() <= MAX_TEXT ? text : text.substring(0, MAX_TEXT) + "...";
  }

  /// Counts a refusal, and tells whether a line about it is due.
  private boolean isDue(Kind kind) {
    Tally tally = Objects.requireNonNull(tallies.get(kind));
    tally.count().increment();
    return tally.lines().allows();
  }
}
