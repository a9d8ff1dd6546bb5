package sampo.peerport;

import actors.peers.PeerMessage;
import org.apache.pekko.actor.ActorPath;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ActorSystemImpl;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.Deploy;
import org.apache.pekko.actor.DynamicAccess;
import org.apache.pekko.actor.EmptyLocalActorRef;
import org.apache.pekko.actor.InternalActorRef;
import org.apache.pekko.actor.Props;
import org.apache.pekko.cluster.ClusterActorRefProvider;
import org.apache.pekko.event.EventStream;
import scala.Option;

/// Pekko's provider of actor references, with an [InboundFilter] in front of the actors of this
/// member.
///
/// Pekko resolves each actor path in a received message here, that of the receiver and that of the
/// sender. Remote watches and remote deployment do not exist with this provider.
public final class MemberRefProvider extends ClusterActorRefProvider {

  private final InboundFilter inboundFilter;

  /// Called by Pekko through reflection.
  ///
  /// @throws IllegalArgumentException if the setup of the actor system has no [InboundFilter]
  public MemberRefProvider(
      String systemName,
      ActorSystem.Settings settings,
      EventStream eventStream,
      DynamicAccess dynamicAccess) {
    super(systemName, settings, eventStream, dynamicAccess);
    this.inboundFilter =
        settings
            .setup()
            .get(InboundFilter.class)
            .orElseThrow(() -> new IllegalArgumentException("the setup has no InboundFilter"));
  }

  /// Creates the actors of Pekko, with a [PeerPort] in the place of its manager of connections.
  @Override
  public InternalActorRef actorOf(
      ActorSystemImpl system,
      Props props,
      InternalActorRef supervisor,
      ActorPath path,
      boolean systemService,
      Option<Deploy> deploy,
      boolean lookupDeploy,
      boolean async) {
    Props own =
        PeerPort.inPlaceOf(props, path, system.settings().config(), inboundFilter.refusals());
    return super.actorOf(system, own, supervisor, path, systemService, deploy, lookupDeploy, async);
  }

  /// A path without a rule leads to dead letters, and so do actors that have not started. Pekko
  /// would wait for the latter below `/remote`, and hold up the messages of all members meanwhile.
  @Override
  public InternalActorRef resolveActorRefWithLocalAddress(String path, Address localAddress) {
    InternalActorRef actor = super.resolveActorRefWithLocalAddress(withoutBulk(path), localAddress);
    if (!actor.isLocal()) {
      return actor;
    }
    String own = actor.path().toStringWithoutAddress();
    if (!actor.equals(rootGuardian()) && !inboundFilter.leadsTo(own)) {
      return new GuardedRef(inboundFilter, deadLetters(), own, false);
    }
    return actor instanceof EmptyLocalActorRef
        ? actor
        : new GuardedRef(inboundFilter, actor, own, path.indexOf('#') >= 0);
  }

  /// The path of the actor that a path of the bulk connection leads to.
  private static String withoutBulk(String path) {
    int start = path.indexOf('/', path.indexOf("://") + "://".length());
    return start >= 0 && path.startsWith(PeerMessage.Bulk.PATH + "/", start)
        ? path.substring(0, start) + path.substring(start + PeerMessage.Bulk.PATH.length())
        : path;
  }

  /// Sampo does not watch remote actors, so there is nothing to warn of.
  @Override
  public void warnIfUseUnsafeWithoutCluster() {}
}
