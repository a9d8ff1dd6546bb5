package sampo.peerport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import actors.PeerSystems;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.event.EventStream;
import org.apache.pekko.event.Logging;
import org.apache.pekko.testkit.javadsl.TestKit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RemotingLogFilterTest {

  private static RemotingLogFilter filter() {
    var system =
        ActorSystem.create(
            "filter",
            ConfigFactory.parseString("pekko.loglevel = INFO").withFallback(ConfigFactory.load()));
    try {
      return new RemotingLogFilter(system.settings(), system.eventStream());
    } finally {
      TestKit.shutdownActorSystem(system);
    }
  }

  /// The classes of Pekko that log what other processes cause. They are found by their packages.
  @ParameterizedTest
  @ValueSource(
      strings = {
        "org.apache.pekko.remote.artery.Deserializer",
        "org.apache.pekko.io.TcpListener",
        "org.apache.pekko.serialization.Serialization"
      })
  void aStrangerCausesOneLineOfEachClass(String name) throws ClassNotFoundException {
    var filter = filter();
    Class<?> logClass = Class.forName(name);
    assertThat(filter.isWarningEnabled(logClass, "stranger")).isTrue();
    assertThat(filter.isWarningEnabled(logClass, "stranger")).isFalse();
    assertThat(filter.isErrorEnabled(logClass, "stranger", null)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "org.apache.pekko.remote.artery.Deserializer",
        "sampo.peerport.JoiningRefProvider"
      })
  void aProcessThatWaitsDoesNotReportThatItIsNoMember(String name) throws ClassNotFoundException {
    var config =
        ConfigFactory.parseMap(Map.of("pekko.actor.provider", JoiningRefProvider.class.getName()))
            .withFallback(ConfigFactory.load());
    var settings = new ActorSystem.Settings(getClass().getClassLoader(), config, "waiting");
    var events = new EventStream(null, false);
    events.setLogLevel(Logging.InfoLevel());
    var filter = new RemotingLogFilter(settings, events);
    assertThat(filter.isErrorEnabled(Class.forName(name), "peer")).isFalse();
    assertThat(filter.isWarningEnabled(ActorSystem.class, "peer")).isTrue();
  }

  /// The limit follows the real time, so a slow machine may log more than one line.
  @Test
  void pekkoAsksTheFilterBeforeItLogsAMessageThatItCannotRead() {
    int messages = 100;
    Queue<String> loggers = new ConcurrentLinkedQueue<>();
    var listener =
        Behaviors.<Logging.LogEvent>receiveMessage(event -> {
          loggers.add(event.logClass().getName());
          return Behaviors.same();
        });
    try (var systems = PeerSystems.of(7, 1);
        var others = new PlainRemoting()) {
      var member = systems.start(1, Behaviors.empty(), PlainRemoting.LONG_TIMEOUTS);
      var ref = Adapter.toClassic(member.systemActorOf(listener, "listener", Props.empty()));
      member.classicSystem().eventStream().subscribe(ref, Logging.Warning.class);
      member.classicSystem().eventStream().subscribe(ref, Logging.Error.class);
      var other = others.start(Map.of("pekko.actor.allow-java-serialization", "on"));
      var actor = PlainRemoting.resolve(other, systems.address(1) + "/user");

      for (int i = 0; i < messages; i++) {
        actor.tell(Duration.ZERO, ActorRef.noSender());
      }
      actor.tell("the last one", ActorRef.noSender());
      await().until(() -> PlainRemoting.refusals(member) > 0);
      ref.tell(new Logging.Warning("", getClass(), "the end"), ActorRef.noSender());
      await().until(() -> loggers.contains(getClass().getName()));
    }
    assertThat(loggers)
        .contains("org.apache.pekko.remote.artery.Deserializer")
        .hasSizeLessThan(messages);
  }

  @Test
  void otherClassesLogAsOftenAsTheyLike() {
    var filter = filter();
    assertThat(filter.isWarningEnabled(ActorSystem.class, "member")).isTrue();
    assertThat(filter.isWarningEnabled(ActorSystem.class, "member")).isTrue();
  }
}
