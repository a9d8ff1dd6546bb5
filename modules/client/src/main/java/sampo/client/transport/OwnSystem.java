package sampo.client.transport;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.ConfigurationException;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.remoting.SealedConfig;
import sampo.tls.InvalidTls;
import sampo.util.threads.Waits;

/// The actor system of a client whose application does not know Pekko. It ends with the client, and
/// only then. Its threads do not keep the JVM alive.
public final class OwnSystem implements ClientHost {

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.client");

  /// Pekko neither talks about itself nor ends the JVM. The default dispatcher only runs the
  /// streams of watches and their codecs.
  private static final String SETTINGS =
      """
      pekko {
        daemonic = on
        loglevel = WARNING
        jvm-exit-on-fatal-error = off
        actor.default-dispatcher.fork-join-executor { parallelism-min = 2, parallelism-max = 2 }
      }
      """;

  private static final Duration SYSTEM_TIMEOUT = Duration.ofSeconds(30);

  private final ActorSystem<Void> system;
  private final ClientThreads threads;
  private final AtomicBoolean isClosed = new AtomicBoolean();

  /// @param settings those below `sampo.client`, and no others of the application
  /// @throws InvalidTls if the secret cannot be used
  public OwnSystem(Config settings) {
    var config = SystemConfig.own(settings.withFallback(ConfigFactory.parseString(SETTINGS)));
    try {
      this.system =
          ActorSystem.create(
              Behaviors.empty(), SystemConfig.nextName(), SealedConfig.bootstrap(config));
    } catch (ConfigurationException notStarted) {
      throw notStarted.getCause() instanceof InvalidTls secret ? secret : notStarted;
    }
    try {
      this.threads = SystemThreads.of(system).threads();
    } catch (RuntimeException invalidDispatcher) {
      system.terminate();
      throw invalidDispatcher;
    }
  }

  @Override
  public ClientThreads threads() {
    return threads;
  }

  @Override
  public Config config() {
    return system.settings().config();
  }

  @Override
  public ActorSystem<?> system() {
    return system;
  }

  /// Terminates the actor system, and waits for the end of its threads. Further calls return
  /// immediately, so that a callback which closes the client does not wait for another one.
  @Override
  public void close() {
    if (isClosed.getAndSet(true)) {
      return;
    }
    system.terminate();
    try {
      if (Waits.interruptibly(system.getWhenTerminated(), SYSTEM_TIMEOUT)) {
        threads.join();
      } else {
        LOGGER.warn("the threads of the closed client {} are still running", system.name());
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
