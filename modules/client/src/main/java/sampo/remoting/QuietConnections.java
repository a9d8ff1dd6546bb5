package sampo.remoting;

import java.util.Set;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.event.EventStream;
import org.apache.pekko.event.LogMarker;
import org.apache.pekko.event.slf4j.Slf4jLoggingFilter;
import org.apache.pekko.stream.Materializer;
import org.jspecify.annotations.Nullable;

/// Keeps an actor system of Sampo from Pekko's warnings that another process is down, which is
/// normal while a member restarts. Sampo itself says so where it matters: in the failure of a
/// request, and for a member that has gone without a stop.
///
/// A filter has no effect on the application's own actor system, as the level of a logger would.
/// Pekko creates it by its class name.
public class QuietConnections extends Slf4jLoggingFilter {

  /// These report each connection that ends or cannot be opened, and each handshake without a
  /// response. A quarantine has a marker, and is logged.
  private static final Set<String> OF_CONNECTIONS =
      Set.of(Materializer.class.getName(), "org.apache.pekko.remote.artery.Association");

  /// The marker of the failure detector of the members' Pekko cluster.
  private static final String UNREACHABLE = "pekkoUnreachable";

  /// Called by Pekko through reflection.
  public QuietConnections(ActorSystem.Settings settings, EventStream events) {
    super(settings, events);
  }

  @Override
  public boolean isWarningEnabled(Class<?> logClass, String logSource) {
    return !OF_CONNECTIONS.contains(logClass.getName())
        && super.isWarningEnabled(logClass, logSource);
  }

  @Override
  public boolean isWarningEnabled(Class<?> logClass, String logSource, @Nullable LogMarker marker) {
    boolean isMuted =
        marker == null
            ? OF_CONNECTIONS.contains(logClass.getName())
            : marker.name().equals(UNREACHABLE);
    return !isMuted && super.isWarningEnabled(logClass, logSource, marker);
  }
}
