package sampo.remoting;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.pekko.actor.AbstractActor;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.SystemGuardian;
import org.apache.pekko.event.Logging;
import org.apache.pekko.io.Tcp;
import org.apache.pekko.io.TcpMessage;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import sampo.config.ApplicationConf;
import sampo.peerport.JoiningRefProvider;

@Timeout(60)
final class StalledConnectionsTest {

  private final List<Object> warnings = new CopyOnWriteArrayList<>();

  /// Keeps an actor system from terminating until its connection has ended, and warns of that, as
  /// remoting does.
  private final class Remoting extends AbstractActor {

    private final InetSocketAddress peer;
    private final CountDownLatch connected;

    Remoting(InetSocketAddress peer, CountDownLatch connected) {
      this.peer = peer;
      this.connected = connected;
    }

    @Override
    public void preStart() {
      getContext().getSystem().eventStream().subscribe(getSelf(), Logging.Warning.class);
      tellGuardian(SystemGuardian.RegisterTerminationHook$.MODULE$);
      Tcp.get(getContext().getSystem()).manager().tell(TcpMessage.connect(peer), getSelf());
    }

    private void tellGuardian(Object message) {
      var system = (ExtendedActorSystem) getContext().getSystem();
      system.provider().systemGuardian().tell(message, getSelf());
    }

    @Override
    public Receive createReceive() {
      return receiveBuilder()
          .match(
              Tcp.Connected.class,
              _ -> {
                getSender().tell(TcpMessage.register(getSelf()), getSelf());
                getContext().getSystem().log().warning("connected");
                connected.countDown();
              })
          .match(
              Tcp.ConnectionClosed.class,
              _ -> {
                getContext().getSystem().log().warning("aborted");
                getSelf().tell(SystemGuardian.TerminationHookDone$.MODULE$, getSelf());
              })
          .match(Logging.Warning.class, warning -> warnings.add(warning.message()))
          .matchEquals(SystemGuardian.TerminationHookDone$.MODULE$, this::tellGuardian)
          .matchAny(_ -> {})
          .build();
    }
  }

  /// The settings of an application, which has the sockets of Pekko, and those of a member, which
  /// has a `PeerPort`.
  static Stream<Named<Config>> settings() {
    var peerPort =
        Map.of(
            "pekko.actor.provider", JoiningRefProvider.class.getName(),
            "pekko.remote.artery.canonical.hostname", "127.0.0.1",
            "pekko.remote.artery.canonical.port", "0");
    return Stream.of(
        Named.of("application", ConfigFactory.defaultReference()),
        Named.of("member", ConfigFactory.parseMap(peerPort).withFallback(ApplicationConf.load())));
  }

  @ParameterizedTest
  @MethodSource("settings")
  void anActorSystemTerminatesQuietlyThoughThePeerKeepsAConnectionOpen(Config settings)
      throws Exception {
    try (var peer = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      var system = ActorSystem.create("test", settings);
      StalledConnections.abortAtEndOf(system);
      StalledConnections.abortAtEndOf(system);
      connect(system, peer);

      system.terminate();

      assertThat(system.getWhenTerminated().toCompletableFuture())
          .succeedsWithin(30, TimeUnit.SECONDS);
      assertThat(warnings).contains("connected").doesNotContain("aborted");
    }
  }

  /// Otherwise a member that fails while it starts could hide the cause.
  @Test
  void anActorSystemThatHasTerminatedIsAccepted() {
    var system = ActorSystem.create("test", ConfigFactory.defaultReference());
    system.terminate();
    system.getWhenTerminated().toCompletableFuture().join();

    assertThatNoException().isThrownBy(() -> StalledConnections.abortAtEndOf(system));
  }

  private void connect(ActorSystem system, ServerSocket peer)
      throws IOException, InterruptedException {
    var connected = new CountDownLatch(1);
    var address = (InetSocketAddress) peer.getLocalSocketAddress();
    ((ExtendedActorSystem) system)
        .systemActorOf(
            Props.create(Remoting.class, () -> new Remoting(address, connected)), "remoting");
    connected.await();
  }
}
