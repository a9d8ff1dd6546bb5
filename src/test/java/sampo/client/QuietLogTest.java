package sampo.client;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;

/// The log of an application that uses the client in good order.
@Timeout(60)
final class QuietLogTest {

  private static final String NAME = "quiet";

  /// The events of one actor system. Others in this JVM log too.
  private static final class Collector extends AppenderBase<ILoggingEvent> {
    private final Queue<String> worse = new ConcurrentLinkedQueue<>();

    @Override
    protected void append(ILoggingEvent event) {
      boolean isOurs =
          NAME.equals(event.getMDCPropertyMap().get("sourceActorSystem"))
              || event.getLoggerName().startsWith("sampo.client");
      // The tests have several versions of Pekko's modules.
      isOurs &= !event.getLoggerName().endsWith("ManifestInfo");
      if (isOurs
          && (event.getLevel().isGreaterOrEqual(Level.WARN)
              || event.getFormattedMessage().contains("dead letter"))) {
        worse.add(event.getLevel() + " " + event.getFormattedMessage());
      }
    }
  }

  private static ActorSystem<Void> application() {
    var own =
        ConfigFactory.parseString(
            """
            pekko.loggers = ["org.apache.pekko.event.slf4j.Slf4jLogger"]
            pekko.remote.artery.canonical.hostname = 127.0.0.1
            """);
    return ActorSystem.create(
        Behaviors.empty(),
        NAME,
        SampoClient.configOf(
            own.withFallback(ConfigFactory.parseMap(Application.LONG_TIMEOUTS))
                .withFallback(ConfigFactory.load())));
  }

  @Test
  void aStartAndAnExitLogNoWarningAndNoDeadLetter() {
    var root = (Logger) LoggerFactory.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
    var collector = new Collector();
    collector.start();
    root.addAppender(collector);
    // Pekko logs dead letters at INFO, which the log of the tests drops and that of an application
    // does not.
    var pekko = (Logger) LoggerFactory.getLogger("org.apache.pekko");
    var level = pekko.getLevel();
    pekko.setLevel(Level.INFO);
    try (var cluster = new TinyCluster()) {
      var application = application();
      // A late response and Pekko's own shutdown cause dead letters only now and then.
      application.deadLetters().tell("a late response");
      var client = SampoClient.create(application, cluster.start().address());
      client.put("a", "1").toCompletableFuture().join();
      var updates = client.listAndWatch("a").runWith(Sink.queue(1), application);
      updates.pull().toCompletableFuture().join();
      var session = client.openSession(Duration.ofMinutes(10)).toCompletableFuture().join();
      session.lock("job", Duration.ofMinutes(10)).toCompletableFuture().join();
      session.close().toCompletableFuture().join();
      client.close();
      application.terminate();
      application.getWhenTerminated().toCompletableFuture().join();
    } finally {
      pekko.setLevel(level);
      root.detachAppender(collector);
    }
    assertThat(List.copyOf(collector.worse)).isEmpty();
  }
}
