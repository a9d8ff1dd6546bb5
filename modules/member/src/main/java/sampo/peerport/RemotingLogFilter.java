package sampo.peerport;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.event.EventStream;
import org.apache.pekko.event.LogMarker;
import org.apache.pekko.event.slf4j.Slf4jLoggingFilter;
import org.jspecify.annotations.Nullable;
import sampo.monitoring.metrics.RateLimit;
import sampo.remoting.QuietConnections;

/// Limits the warnings and errors that other processes can cause in Pekko to one line of each class
/// every ten seconds.
///
/// Pekko logs each message that it cannot read, and each connection that it cannot accept. So every
/// process that can connect could fill the log of a member. Pekko creates this filter by the class
/// name in `application.conf`.
///
/// Pekko's warnings that another process is down are muted, because that is normal while it
/// restarts. `ClusterJoiner` names a member that has gone without a stop.
public final class RemotingLogFilter extends Slf4jLoggingFilter {

  /// The packages of remoting, of its sockets, and of the serializers.
  private static final List<String> LIMITED =
      List.of(
          "org.apache.pekko.remote.", "org.apache.pekko.io.", "org.apache.pekko.serialization.");

  /// The peers of a process that waits to start still gossip to its port. These classes would
  /// report that as a wrong configuration, because it has no Pekko cluster yet.
  private static final List<String> MUTED_WHILE_WAITING =
      List.of("org.apache.pekko.remote.artery.Deserializer", JoiningRefProvider.class.getName());

  /// The marker of the failure detector of the members' Pekko cluster.
  private static final String UNREACHABLE = "pekkoUnreachable";

  private final Map<Class<?>, RateLimit> limits = new ConcurrentHashMap<>();
  private final boolean isWaiting;

  /// Called by Pekko through reflection.
  public RemotingLogFilter(ActorSystem.Settings settings, EventStream eventStream) {
    super(settings, eventStream);
    this.isWaiting = settings.ProviderClass().equals(JoiningRefProvider.class.getName());
  }

  @Override
  public boolean isErrorEnabled(Class<?> logClass, String logSource) {
    return super.isErrorEnabled(logClass, logSource) && allows(logClass);
  }

  @Override
  public boolean isWarningEnabled(Class<?> logClass, String logSource) {
    return !QuietConnections.warnsOfConnections(logClass)
        && super.isWarningEnabled(logClass, logSource)
        && allows(logClass);
  }

  @Override
  public boolean isErrorEnabled(Class<?> logClass, String logSource, @Nullable LogMarker marker) {
    return super.isErrorEnabled(logClass, logSource, marker) && allows(logClass);
  }

  @Override
  public boolean isWarningEnabled(Class<?> logClass, String logSource, @Nullable LogMarker marker) {
    // A quarantine has a marker, and is logged.
    boolean isMuted =
        marker == null
            ? QuietConnections.warnsOfConnections(logClass)
            : marker.name().equals(UNREACHABLE);
    return !isMuted && super.isWarningEnabled(logClass, logSource, marker) && allows(logClass);
  }

  private boolean allows(Class<?> logClass) {
    if (isWaiting && MUTED_WHILE_WAITING.contains(logClass.getName())) {
      return false;
    }
    return LIMITED.stream().noneMatch(logClass.getName()::startsWith)
        || limits.computeIfAbsent(logClass, _ -> new RateLimit(System::nanoTime)).allows();
  }
}
