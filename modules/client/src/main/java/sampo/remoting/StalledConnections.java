package sampo.remoting;

import java.time.Duration;
import java.util.List;
import org.apache.pekko.actor.AbstractActorWithTimers;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.Terminated;
import org.apache.pekko.event.Logging;
import org.apache.pekko.io.Tcp;
import org.apache.pekko.io.TcpMessage;

/// Aborts the connections of remoting that would keep an actor system from terminating.
///
/// Remoting ends its streams by a failure, which closes their connections. But the stream of
/// outbound control messages sometimes completes before, together with the inbound one
/// (`InboundControlJunction` in Pekko 1.7.0). A TLS connection whose stream has completed waits for
/// the peer to close it, the peer does not, and the actor system waits for the connection for ever.
///
/// 1. The user guardian has stopped. Remoting sends what is left, for `shutdown-flush-timeout` at
///    most, and then ends its streams.
/// 2. After that time, all TCP connections that still exist are aborted, until the system has
///    terminated. Remoting would warn of each, so Pekko logs only errors from then on.
public final class StalledConnections implements Extension {

  private static final class Id extends AbstractExtensionId<StalledConnections> {
    @Override
    public StalledConnections createExtension(ExtendedActorSystem system) {
      try {
        system.systemActorOf(Props.create(Observer.class, Observer::new), "stalled-connections");
      } catch (IllegalStateException terminating) {
        // Remoting has already shut down. The caller gets the cause from the system.
      }
      return new StalledConnections();
    }
  }

  private static final Id ID = new Id();

  private StalledConnections() {}

  /// Aborts the connections of an actor system when it terminates. Further calls have no effect.
  public static void abortAtEndOf(ClassicActorSystemProvider system) {
    ID.get(system);
  }

  /// Waits for the end of the user guardian. System actors live on until remoting has shut down.
  private static final class Observer extends AbstractActorWithTimers {

    /// The connections of Pekko, and those of the peer port of a member.
    private static final List<String> CONNECTIONS =
        List.of("/system/IO-TCP/selectors/*/*", "/system/IO-TCP/connection-*");

    private static final Duration INTERVAL = Duration.ofMillis(100);

    /// The time after which remoting has ended its streams.
    private final Duration flush =
        getContext()
            .getSystem()
            .settings()
            .config()
            .getDuration("pekko.remote.artery.advanced.shutdown-flush-timeout")
            .plus(INTERVAL);

    @Override
    public void preStart() {
      var system = (ExtendedActorSystem) getContext().getSystem();
      getContext().watch(system.guardian());
    }

    @Override
    public Receive createReceive() {
      return receiveBuilder()
          .match(
              Terminated.class,
              end ->
                  getTimers().startTimerWithFixedDelay(this, TcpMessage.abort(), flush, INTERVAL))
          .match(Tcp.Command.class, this::sendToConnections)
          .build();
    }

    private void sendToConnections(Tcp.Command abort) {
      var log = getContext().getSystem().eventStream();
      log.setLogLevel(Math.min(log.logLevel(), Logging.ErrorLevel()));
      CONNECTIONS.forEach(path -> getContext().actorSelection(path).tell(abort, getSelf()));
    }
  }
}
