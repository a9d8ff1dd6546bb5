package sampo.client.transport;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.remoting.SchedulerTime;
import sampo.remoting.SealedConfig;

/// The actor system of a client whose application does not know Pekko. It ends with the client, and
/// only then. Its threads do not keep the JVM alive.
public final class OwnSystem implements AutoCloseable {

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

  /// The longest wait for the actor system, and then for callbacks that are still running.
  private static final Duration SYSTEM_TIMEOUT = Duration.ofSeconds(30);

  private static final Duration THREADS_TIMEOUT = Duration.ofSeconds(2);

  private static final AtomicInteger COUNT = new AtomicInteger();

  private final ActorSystem<Void> system;
  private final AtomicBoolean isClosed = new AtomicBoolean();

  /// @param settings those below `sampo.client`, and no others of the application
  public OwnSystem(Config settings) {
    var config = SystemConfig.own(settings.withFallback(ConfigFactory.parseString(SETTINGS)));
    this.system =
        ActorSystem.create(
            Behaviors.empty(),
            "sampo-client-" + COUNT.incrementAndGet(),
            SealedConfig.bootstrap(config));
  }

  public ActorSystem<Void> system() {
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
      system
          .getWhenTerminated()
          .toCompletableFuture()
          .get(SYSTEM_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
      var time = SchedulerTime.of(system);
      long deadline = time.nanoTime() + THREADS_TIMEOUT.toNanos();
      for (var thread : otherThreads()) {
        TimeUnit.NANOSECONDS.timedJoin(thread, deadline - time.nanoTime());
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException stuck) {
      LOGGER.warn("the threads of the closed client {} are still running", system.name(), stuck);
    }
  }

  /// Pekko and [CallbackThreads] name their threads after the actor system.
  private List<Thread> otherThreads() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> thread.getName().startsWith(system.name() + "-"))
        .filter(thread -> !thread.equals(Thread.currentThread()))
        .toList();
  }
}
