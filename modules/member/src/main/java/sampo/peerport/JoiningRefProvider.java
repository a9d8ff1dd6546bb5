package sampo.peerport;

import org.apache.pekko.actor.ActorPath;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ActorSystemImpl;
import org.apache.pekko.actor.Deploy;
import org.apache.pekko.actor.DynamicAccess;
import org.apache.pekko.actor.InternalActorRef;
import org.apache.pekko.actor.Props;
import org.apache.pekko.event.EventStream;
import org.apache.pekko.remote.RemoteActorRefProvider;
import scala.Option;

/// Pekko's provider for remoting without a cluster, with a [PeerPort]. It serves the actor system
/// with which a new member asks the others who they are.
public final class JoiningRefProvider extends RemoteActorRefProvider {

  private final Refusals refusals = new Refusals();

  /// Called by Pekko through reflection.
  public JoiningRefProvider(
      String systemName,
      ActorSystem.Settings settings,
      EventStream eventStream,
      DynamicAccess dynamicAccess) {
    super(systemName, settings, eventStream, dynamicAccess);
  }

  /// A member that waits to start needs no Pekko cluster.
  @Override
  public void warnIfUseUnsafeWithoutCluster() {}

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
    Props own = PeerPort.inPlaceOf(props, path, system.settings().config(), refusals);
    return super.actorOf(system, own, supervisor, path, systemService, deploy, lookupDeploy, async);
  }
}
