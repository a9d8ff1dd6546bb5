package sampo.remoting.peerport;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import org.apache.pekko.actor.ActorSystem;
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

  @Test
  void otherClassesLogAsOftenAsTheyLike() {
    var filter = filter();
    assertThat(filter.isWarningEnabled(ActorSystem.class, "member")).isTrue();
    assertThat(filter.isWarningEnabled(ActorSystem.class, "member")).isTrue();
  }
}
