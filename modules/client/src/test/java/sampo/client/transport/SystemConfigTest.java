package sampo.client.transport;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;
import sampo.client.SampoClient;

/// Which settings of an application reach the actor system of its client.
final class SystemConfigTest {

  private static final String ARTERY = "pekko.remote.artery.";
  private static final String REMOTING =
      "pekko.remote.artery { canonical.port = 25520, advanced.maximum-frame-size = 8 MiB }\n";

  private final Logger logger = (Logger) LoggerFactory.getLogger("sampo.client");
  private final ListAppender<ILoggingEvent> log = new ListAppender<>();

  @BeforeEach
  void listen() {
    log.start();
    logger.addAppender(log);
  }

  @AfterEach
  void stop() {
    logger.detachAppender(log);
  }

  /// Clients of other tests may log too.
  private List<String> warnings() {
    synchronized (log) {
      return log.list.stream()
          .filter(event -> event.getThreadName().equals(Thread.currentThread().getName()))
          .map(ILoggingEvent::getFormattedMessage)
          .toList();
    }
  }

  private static Config application(String settings) {
    return ConfigFactory.parseString(settings)
        .withFallback(ConfigFactory.defaultReferenceUnresolved())
        .resolve();
  }

  @Test
  void theSectionOfTheClientHasPrecedence() {
    var config =
        SampoClient.configOf(
            application(
                REMOTING
                    + """
                    pekko.actor.provider = cluster
                    sampo.client.pekko.remote.artery { canonical.port = 7001, bind.port = 7002 }
                    sampo.client.pekko.remote.artery.advanced.maximum-frame-size = 4 MiB
                    """));
    assertThat(config.getInt(ARTERY + "canonical.port")).isEqualTo(7001);
    assertThat(config.getInt(ARTERY + "bind.port")).isEqualTo(7002);
    assertThat(config.getBytes(ARTERY + "advanced.maximum-frame-size")).isEqualTo(4 << 20);
    assertThat(config.getBoolean("pekko.jvm-shutdown-hooks")).isFalse();
    SystemConfig.warnIfSectionIsIgnored(config);
    assertThat(warnings()).isEmpty();
  }

  @Test
  void theRemotingOfAnApplicationIsNotThatOfItsClient() {
    var config = SampoClient.configOf(application(REMOTING + "pekko.actor.provider = cluster"));
    assertThat(config.getInt(ARTERY + "canonical.port")).isZero();
    assertThat(config.getBytes(ARTERY + "advanced.maximum-frame-size")).isEqualTo(2304 << 10);
    SampoClient.configOf(application(""));
    SystemConfig.warnIfSectionIsIgnored(application(""));
    assertThat(warnings()).isEmpty();
  }

  @Test
  void settingsThatOnlyTheClientCanBeMeantByAreUsedOrNamed() {
    var config = SampoClient.configOf(application(REMOTING));
    assertThat(config.getBytes(ARTERY + "advanced.maximum-frame-size")).isEqualTo(8 << 20);
    assertThat(warnings()).singleElement().asString().contains("[" + ARTERY + "canonical.port]");
  }

  @Test
  void theReferenceOfALibraryMayReferToASystemProperty(@TempDir Path library) throws IOException {
    Files.writeString(library.resolve("reference.conf"), "library.files = ${java.io.tmpdir}");
    var thread = Thread.currentThread();
    var before = thread.getContextClassLoader();
    try (var loader = new URLClassLoader(new URL[] {library.toUri().toURL()}, before)) {
      thread.setContextClassLoader(loader);
      assertThat(SampoClient.configOf(ConfigFactory.empty()).getString("library.files"))
          .isNotEmpty();
    } finally {
      thread.setContextClassLoader(before);
    }
  }

  @Test
  void aSharedActorSystemNamesTheSectionThatItIgnores() {
    SystemConfig.warnIfSectionIsIgnored(application("sampo.client." + ARTERY + "bind.port = 1"));
    assertThat(warnings()).singleElement().asString().contains("[" + ARTERY + "bind.port]");
  }
}
