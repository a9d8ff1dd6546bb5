package sampo.remoting;

import java.util.Set;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.event.DefaultLoggingFilter;
import org.apache.pekko.event.EventStream;

/// Keeps the actor system of a client from Pekko's warnings that a member is down, which is normal
/// while that restarts. A request that fails for it names the member.
///
/// A filter has no effect on the application's own actor system, as the level of a logger would.
/// Pekko creates it by its class name.
public final class QuietConnections extends DefaultLoggingFilter {

  private static final Set<String> OF_CONNECTIONS =
      Set.of("org.apache.pekko.stream.Materializer", "org.apache.pekko.remote.artery.Association");

  /// Called by Pekko through reflection.
  public QuietConnections(ActorSystem.Settings settings, EventStream events) {
    super(settings, events);
  }

  /// Whether a class warns of each connection that ends or cannot be opened, or of each handshake
  /// without a response.
  public static boolean warnsOfConnections(Class<?> logClass) {
    return OF_CONNECTIONS.contains(logClass.getName());
  }

  @Override
  public boolean isWarningEnabled(Class<?> logClass, String logSource) {
    return !warnsOfConnections(logClass) && super.isWarningEnabled(logClass, logSource);
  }
}
