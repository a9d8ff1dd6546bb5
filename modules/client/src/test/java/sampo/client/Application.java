package sampo.client;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.setup.ActorSystemSetup;
import org.apache.pekko.actor.setup.Setup;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/// The actor system of an application that uses the client, without the settings of a member.
public final class Application {

  static final Duration KNOCK = Duration.ofSeconds(30);
  static final Duration ATTEMPT = Duration.ofMinutes(1);
  static final Duration TIMEOUT = Duration.ofDays(1);

  /// Timeouts that a slow or suspended machine does not reach.
  public static final Map<String, Duration> LONG_TIMEOUTS =
      Map.of(
          "sampo.client.knock-timeout",
          KNOCK,
          "sampo.client.attempt-timeout",
          ATTEMPT,
          "sampo.client.timeout",
          TIMEOUT);

  private Application() {}

  /// An application with remoting, in real time, for tests in which nothing times out.
  static ActorSystem<Void> withLongTimeouts() {
    return start("remote", "application", LONG_TIMEOUTS);
  }

  /// Uses any free port, and Pekko's default frames of 256 KiB.
  public static ActorSystem<Void> start(String provider) {
    return start(provider, "application");
  }

  static ActorSystem<Void> start(String provider, String name) {
    return start(provider, name, Map.of());
  }

  /// @param more further settings of the application
  static ActorSystem<Void> start(
      String provider, String name, Map<String, ?> more, Setup... setups) {
    var own =
        ConfigFactory.parseMap(
            Map.of(
                "pekko.actor.provider",
                provider,
                "pekko.remote.artery.canonical.hostname",
                "127.0.0.1",
                "pekko.remote.artery.canonical.port",
                0,
                "pekko.loggers",
                List.of("org.apache.pekko.event.slf4j.Slf4jLogger")));
    var config =
        ConfigFactory.parseMap(more)
            .withFallback(own)
            .withFallback(ConfigFactory.defaultReference())
            .resolve();
    return ActorSystem.create(
        Behaviors.empty(),
        name,
        ActorSystemSetup.create(setups).withSetup(BootstrapSetup.create(config)));
  }
}
