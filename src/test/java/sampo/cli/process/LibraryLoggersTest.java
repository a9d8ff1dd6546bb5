package sampo.cli.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import actors.PeerSystems;
import ch.qos.logback.classic.Level;
import io.netty.util.internal.MacAddressUtil;
import io.netty.util.internal.logging.InternalLogger;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.ClusterLogMarker;
import org.apache.pekko.event.Logging.Warning;
import org.apache.pekko.event.LoggingFilter;
import org.apache.pekko.event.slf4j.Slf4jLoggingFilter;
import org.apache.pekko.remote.artery.Association;
import org.apache.pekko.stream.Materializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;
import sampo.peerport.RemotingLogFilter;
import sampo.remoting.QuietConnections;
import sampo.tools.client.Dial;

/// The loggers whose levels Sampo raises are those that the libraries use.
final class LibraryLoggersTest {

  @Test
  void pekkoReportsAPeerThatIsDownToTheLoggerThatMembersAndClientsMute() {
    Queue<String> loggers = new ConcurrentLinkedQueue<>();
    var listener =
        Behaviors.<Warning>receiveMessage(warning -> {
          loggers.add(warning.logClass().getName());
          return Behaviors.same();
        });
    // The log of the tests mutes this logger too, and Pekko then creates no event.
    var muted = (ch.qos.logback.classic.Logger) LoggerFactory.getLogger(Materializer.class);
    var level = muted.getLevel();
    muted.setLevel(Level.WARN);
    try (var systems = PeerSystems.of(7, 2)) {
      Map<String, Object> unmuted =
          Map.of("pekko.logging-filter", Slf4jLoggingFilter.class.getName());
      var member = systems.start(1, Behaviors.empty(), unmuted);
      var ref = Adapter.toClassic(member.systemActorOf(listener, "listener", Props.empty()));
      member.classicSystem().eventStream().subscribe(ref, Warning.class);

      member
          .classicSystem()
          .actorSelection(systems.address(2) + "/user")
          .tell("a message", ActorRef.noSender());

      await().untilAsserted(() -> assertThat(loggers).contains(Materializer.class.getName()));
      var classic = member.classicSystem();
      var ofMembers = new RemotingLogFilter(classic.settings(), classic.eventStream());
      var ofClients = new QuietConnections(classic.settings(), classic.eventStream());
      for (LoggingFilter filter : List.<LoggingFilter>of(ofMembers, ofClients)) {
        assertThat(filter.isWarningEnabled(Materializer.class, "peer")).isFalse();
        assertThat(filter.isWarningEnabled(Association.class, "peer")).isFalse();
        assertThat(filter.isWarningEnabled(Cluster.class, "peer")).isTrue();
        assertThat(filter.isErrorEnabled(Materializer.class, "peer")).isTrue();
      }
      var down = ClusterLogMarker.unreachable(member.address());
      assertThat(ofMembers.isWarningEnabled(Cluster.class, "peer", down)).isFalse();
    } finally {
      muted.setLevel(level);
    }
  }

  @Test
  void nettyLooksForAHardwareAddressWithTheMutedLogger() throws IllegalAccessException {
    assertThat(loggerOf(MacAddressUtil.class, InternalLogger.class).name())
        .isEqualTo(Logging.HARDWARE_ADDRESS);
  }

  @ParameterizedTest
  @CsvSource({"ManagedChannelImpl, SEVERE", "AbstractClientStream, WARNING"})
  void theCommandsSetTheLevelsOfLoggersThatGrpcUses(String name, String level)
      throws ReflectiveOperationException {
    MethodHandles.lookup().ensureInitialized(Dial.class);

    var logger = loggerOf(Class.forName("io.grpc.internal." + name), Logger.class);

    assertThat(logger.getLevel()).hasToString(level);
  }

  private static <T> T loggerOf(Class<?> owner, Class<T> type) throws IllegalAccessException {
    var field =
        Stream.of(owner.getDeclaredFields())
            .filter(each -> each.getType() == type && Modifier.isStatic(each.getModifiers()))
            .findAny()
            .orElseThrow();
    field.setAccessible(true);
    return type.cast(field.get(null));
  }
}
