package sampo.remoting;

import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.event.EventStream;
import org.apache.pekko.event.LogMarker;
import org.apache.pekko.event.slf4j.Slf4jLoggingFilter;
import org.apache.pekko.stream.Materializer;
import org.jspecify.annotations.Nullable;

/// Keeps an actor system of Sampo from warning of each connection that ends or cannot be opened,
/// which is normal while a member restarts. A filter has no effect on the application's own actor
/// system, as the level of a logger would. Pekko creates it by its class name.
public class QuietConnections extends Slf4jLoggingFilter {

  /// Called by Pekko through reflection.
  public QuietConnections(ActorSystem.Settings settings, EventStream events) {
    super(settings, events);
  }

  @Override
  public boolean isWarningEnabled(Class<?> logClass, String logSource) {
    return logClass != Materializer.class && super.isWarningEnabled(logClass, logSource);
  }

  @Override
  public boolean isWarningEnabled(Class<?> logClass, String logSource, @Nullable LogMarker marker) {
    return logClass != Materializer.class && super.isWarningEnabled(logClass, logSource, marker);
  }
}
