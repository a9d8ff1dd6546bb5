package sampo.peerport;

import actors.Raft;
import actors.peers.Handshake;
import actors.peers.Handshake.Reason;
import actors.peers.PeerAddresses;
import actors.peers.PeerMessage;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.Identify;
import org.apache.pekko.actor.setup.Setup;
import org.apache.pekko.cluster.ClusterMessage;
import org.apache.pekko.cluster.ClusterUserAction;
import org.apache.pekko.remote.artery.ActorSystemTerminatingAck;
import org.jspecify.annotations.Nullable;
import sampo.api.ask.AskProtocol.Announcement;
import sampo.raft.MemberId;
import sampo.remoting.Capability;

/// The only way by which messages of other processes reach an actor of a member.
///
/// [MemberRefProvider] gives Pekko remoting a [GuardedRef] for each local actor. Each asks this
/// class about each message. The rule for an actor depends on its path; an actor without a rule
/// cannot be reached.
///
/// | actors | messages | from |
/// |---|---|---|
/// | those of the members' protocols | a [PeerMessage] of that protocol | members of this cluster |
/// | those of the Pekko cluster | of the cluster, but no commands of users | systems of members |
/// | the one that serves applications | its requests, `Identify` | every process that can connect |
/// | [actors.peers.JoinRequests] | its requests | as before, but no application |
///
/// Without TLS or a shared secret these identities are claims, which a hostile process can copy.
/// They keep out processes that were started with wrong settings, and Pekko applications.
public final class InboundFilter extends Setup {

  /// The actors of the Pekko cluster.
  private static final String PEKKO_CLUSTER = "/system/cluster/";

  /// The actor with which Pekko waits for the other side before it stops.
  private static final String FLUSH = "/system/remoteFlushOnShutdown";

  private final PeerAddresses cluster;
  private final MemberId self;
  private final Predicate<MemberId> removed;
  private final BooleanSupplier hasFirstMembers;
  private final Map<String, Class<?>> ofMembers;
  private final Map<String, Predicate<Object>> ofOthers;
  private final Refusals refusals = new Refusals();

  /// @param cluster the members of this cluster
  /// @param self this member
  /// @param removed whether a process with this id was a member before
  /// @param hasFirstMembers whether the members were never changed, so that an unknown process of
  ///   this cluster cannot be one that was removed
  /// @param ofMembers the protocol of each actor that members send to, by its path
  /// @param ofOthers the requests that an actor takes from processes that are no members, by its
  ///   path
  public InboundFilter(
      PeerAddresses cluster,
      MemberId self,
      Predicate<MemberId> removed,
      BooleanSupplier hasFirstMembers,
      Map<String, Class<?>> ofMembers,
      Map<String, Predicate<Object>> ofOthers) {
    this.cluster = cluster;
    this.self = self;
    this.removed = removed;
    this.hasFirstMembers = hasFirstMembers;
    this.ofMembers = Map.copyOf(ofMembers);
    this.ofOthers = Map.copyOf(ofOthers);
  }

  /// The entrance of an actor system; null if it is not that of a member.
  static @Nullable InboundFilter of(ClassicActorSystemProvider system) {
    return system.classicSystem().settings().setup().get(InboundFilter.class).orElse(null);
  }

  /// The messages that the entrance has refused, for the metrics.
  public Refusals refusals() {
    return refusals;
  }

  /// Whether the actor at a path can be reached from other processes.
  boolean leadsTo(String path) {
    return ofMembers.containsKey(path)
        || ofOthers.containsKey(path)
        || path.startsWith(PEKKO_CLUSTER)
        || path.equals(FLUSH);
  }

  PeerAddresses cluster() {
    return cluster;
  }

  boolean takesBulk(InetSocketAddress peer) {
    return cluster
        .at(peer.getHostString(), peer.getPort())
        .anyMatch(member -> cluster.supports(member, Capability.BULK_CONNECTION));
  }

  void noteBulkConnectionLost(InetSocketAddress peer) {
    cluster.at(peer.getHostString(), peer.getPort()).forEach(cluster::noteBulkConnectionLost);
  }

  /// Whether a message comes from another member of this cluster, and is for this one.
  boolean isOfPeer(PeerMessage message) {
    return cluster.isOfPeer(message, self);
  }

  /// Decides about one message.
  ///
  /// @param path the path of the receiving actor
  /// @param named whether the sender has named this incarnation of the actor, which is a random
  ///   number that only those know to whom the actor has sent a message
  /// @return the message for the actor; null if it gets none
  @Nullable Object admit(String path, boolean named, Object message, @Nullable ActorRef sender) {
    if (message instanceof PeerMessage envelope) {
      Class<?> protocol = ofMembers.get(path);
      if (protocol != null && protocol.isInstance(envelope.body())) {
        if (isOfPeer(envelope)) {
          return fenced(envelope);
        }
        refuse(envelope, sender);
        return null;
      }
    } else if (isAllowed(path, named, message, sender)) {
      // Pekko itself responds to an Identify, with its id.
      return message instanceof Identify identify
              && Announcement.REQUESTED.equals(identify.messageId())
          ? new Identify(Announcement.OWN)
          : message;
    }
    refusals.message(path, message, sender);
    return null;
  }

  /// The message for the actor; null if it is of another history.
  private @Nullable Object fenced(PeerMessage message) {
    var claim = message.claim();
    if (claim != null && message.body() instanceof Raft.Rpc rpc) {
      return new Raft.Claimed(rpc, claim);
    }
    return cluster.fence().admits(message.body().from(), claim) ? message.body() : null;
  }

  private boolean isAllowed(String path, boolean named, Object message, @Nullable ActorRef sender) {
    return switch (message) {
      case Handshake.Refusal _ -> named && path.equals(Handshake.PATH);
      case ActorSystemTerminatingAck _ -> path.equals(FLUSH);
      case ClusterUserAction.Leave _, ClusterUserAction.Down _ -> false;
      case ClusterMessage _ ->
          path.startsWith(PEKKO_CLUSTER)
              && sender != null
              && cluster.members().containsValue(sender.path().address().toString());
      case Identify _ -> ofOthers.containsKey(path);
      default -> {
        Predicate<Object> requests = ofOthers.get(path);
        yield requests != null && requests.test(message);
      }
    };
  }

  private Reason reason(PeerMessage message) {
    MemberId from = message.body().from();
    if (message.clusterId() != cluster.clusterId()) {
      return Reason.OTHER_CLUSTER;
    }
    if (cluster.isPeer(from, self)) {
      return Reason.OTHER_RECEIVER;
    }
    return removed.test(from) ? Reason.REMOVED : Reason.NO_MEMBER;
  }

  /// Refuses a message of a process that is no peer, and tells it so if it has asked.
  private void refuse(PeerMessage message, @Nullable ActorRef sender) {
    Reason reason = reason(message);
    refusals.stranger(message, cluster.clusterId(), sender);
    if (message.body() instanceof Handshake.Hello && sender != null) {
      sender.tell(
          new Handshake.Refusal(message.to(), cluster.clusterId(), reason), ActorRef.noSender());
    }
    // The heartbeat of a running leader comes sooner than its greeting.
    boolean isPeriodic =
        message.body() instanceof Handshake.Hello
            || (message.body() instanceof Raft.Heartbeat && message.claim() != null);
    if (reason == Reason.NO_MEMBER
        && message.to().equals(self)
        && isPeriodic
        && hasFirstMembers.getAsBoolean()) {
      cluster.noteUnknownPeer(message.body().from());
    }
  }
}
