package sampo.remoting;

import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.DynamicAccess;
import org.apache.pekko.event.EventStream;
import org.apache.pekko.remote.RemoteActorRefProvider;

/// Pekko remoting without the warning that each start outside of a Pekko cluster gives. The actor
/// system of a client needs no cluster. Pekko creates it by its class name in `sampo-client.conf`.
public final class QuietRemoting extends RemoteActorRefProvider {

  /// Called by Pekko through reflection.
  public QuietRemoting(
      String system, ActorSystem.Settings settings, EventStream events, DynamicAccess access) {
    super(system, settings, events, access);
  }

  @Override
  public void warnIfUseUnsafeWithoutCluster() {}
}
