package sampo.peerport;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import java.util.Map;
import org.apache.pekko.actor.ActorSystem;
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

  @Test
  void otherClassesLogAsOftenAsTheyLike() {
    var filter = filter();
    assertThat(filter.isWarningEnabled(ActorSystem.class, "member")).isTrue();
    assertThat(filter.isWarningEnabled(ActorSystem.class, "member")).isTrue();
  }
}
