package actors.peers;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.remote.RemoteActorRef;
import org.jspecify.annotations.Nullable;
import sampo.raft.MemberId;
import sampo.remoting.Capability;

/// The actors that have the same path in the actor systems of all members, over Pekko remoting.
///
/// Each reference is made from the path alone. A reference that comes with a message also has the
/// uid of one incarnation of the actor, and would be dead after a restart of that member.
///
/// These actors are not watched. Pekko quarantines an actor system that a remote watch has found
/// unreachable, and then the connection would not recover after a network partition.
///
/// @param <M> the messages that these actors receive from other members
public final class RemotePeers<M extends PeerMessage.Body> implements Peers<M> {

  private final PeerAddresses addresses;
  private final Route control;
  private final Route bulk;

  /// The references to the actors by one of their paths.
  ///
  /// @param refs those that were made so far, by the addresses of their systems
  private record Route(
      Function<String, ActorRef<PeerMessage>> resolve, Map<String, ActorRef<PeerMessage>> refs) {

    Route(ActorRefResolver resolver, String path) {
      this(address -> resolver.resolveActorRef(address + path), new ConcurrentHashMap<>());
    }
  }

  private RemotePeers(PeerAddresses addresses, ActorRefResolver resolver, String path) {
    this.addresses = addresses;
    this.control = new Route(resolver, path);
    this.bulk = new Route(resolver, PeerMessage.Bulk.PATH + path);
  }

  /// @param path the path of the actor in the system of each member, such as `/system/lessor`
  public static <M extends PeerMessage.Body> RemotePeers<M> of(
      ActorSystem<?> system, PeerAddresses addresses, String path) {
    return new RemotePeers<>(addresses, ActorRefResolver.get(system), path);
  }

  /// The actor of a member; null if there is no such member, it cannot read the message, or this
  /// process has its address now. A member that was replaced at the same address is still named by
  /// old entries of the log, and by peers that replay them. A message to it would reach a local
  /// actor without the inbound filter, and stop this member.
  private @Nullable ActorRef<PeerMessage> find(MemberId member, M message) {
    if (message instanceof PeerMessage.Extension extension
        && !addresses.supports(member, extension.capability())) {
      return null;
    }
    Route route =
        message instanceof PeerMessage.Bulk
                && addresses.supports(member, Capability.BULK_CONNECTION)
            ? bulk
            : control;
    var address = addresses.members().get(member);
    var ref = address == null ? null : route.refs().computeIfAbsent(address, route.resolve());
    if (ref != null && hasRemovedAssociation(ref)) {
      ref = route.refs().compute(address, (same, _) -> route.resolve().apply(same));
    }
    return ref == null || ref.path().address().hasLocalScope() ? null : ref;
  }

  /// Pekko removes the association with a system that has stopped. A reference that has used it
  /// drops all messages until it is resolved again.
  private static boolean hasRemovedAssociation(ActorRef<?> ref) {
    var association =
        Adapter.toClassic(ref) instanceof RemoteActorRef remote ? remote.cachedAssociation() : null;
    return association != null && association.isRemovedAfterQuarantined();
  }

  private PeerMessage envelope(MemberId to, M message) {
    return new PeerMessage(addresses.clusterId(), to, message)
        .claiming(addresses.fence().claimFor(to));
  }

  /// Sends a message. Drops it if `to` is not a member of this cluster.
  @Override
  public void tell(MemberId to, M message) {
    ActorRef<PeerMessage> ref = find(to, message);
    if (ref != null) {
      ref.tell(envelope(to, message));
    }
  }

  /// Sends a message like [#tell(MemberId, PeerMessage.Body)].
  ///
  /// @param sender gets a [Handshake.Refusal] if the other process refuses the message
  void tell(MemberId to, M message, ActorRef<?> sender) {
    ActorRef<PeerMessage> ref = find(to, message);
    if (ref != null) {
      Adapter.toClassic(ref).tell(envelope(to, message), Adapter.toClassic(sender));
    }
  }
}
