package sampo.pekko;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.apache.pekko.actor.ExtensionIdProvider;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.client.ClientSettings;
import sampo.client.RenewingSession;
import sampo.client.SampoClient;
import sampo.remoting.SealedConfig;
import sampo.util.threads.JvmShutdown;
import scala.concurrent.ExecutionContext;
import scala.runtime.BoxedUnit;

/// The client of an application's actor system, for the parts of this package. It is a Pekko
/// extension: each actor system has one, which starts when it is first used, and ends after it. At
/// SIGTERM it works until all shutdown hooks of the JVM have finished.
///
/// The client has an actor system of its own. The application can therefore be in any Pekko
/// cluster, and its remoting needs neither the frame size nor the TLS settings of the members. The
/// settings are those below `sampo.client` in the configuration of the application. Without contact
/// points and endpoints there, it uses the members of `sampo.cluster`.
///
/// When the application's actor system terminates:
///
/// 1. Its actors stop, so no singleton and no entity works under a lease any more.
/// 2. The leases and the locks of this extension are released.
/// 3. The tasks of [#afterRelease] run.
/// 4. The client ends.
public final class ClientSystem implements Extension {

  private static final class Id extends AbstractExtensionId<ClientSystem>
      implements ExtensionIdProvider {

    @Override
    public ClientSystem createExtension(ExtendedActorSystem application) {
      return new ClientSystem(application);
    }

    @Override
    public Id lookup() {
      return this;
    }
  }

  private static final Id ID = new Id();
  private static final Logger LOGGER = LoggerFactory.getLogger(ClientSystem.class);

  /// The longest wait for step 2. Pekko gives all of the termination 10 s.
  private static final Duration RELEASE_TIMEOUT = Duration.ofSeconds(3);

  private final ActorSystem<Void> system;
  private final SampoClient client;
  private final Duration timeToLive;
  private final LeaseSessions leases;
  private final List<Runnable> afterRelease = new CopyOnWriteArrayList<>();

  /// Guarded by this.
  private @Nullable RenewingSession session;

  private ClientSystem(ExtendedActorSystem application) {
    Config config = SampoClient.configOf(withOwnCluster(application.settings().config()));
    this.system =
        ActorSystem.create(
            Behaviors.empty(), application.name() + "-sampo", SealedConfig.of(config));
    // Later than all of the application's callbacks of registerOnTermination.
    application
        .whenTerminated()
        .onComplete(ended -> terminate(), ExecutionContext.fromExecutor(Runnable::run));
    this.client = SampoClient.create(system);
    this.timeToLive = application.settings().config().getDuration("sampo.pekko.time-to-live");
    this.leases = new LeaseSessions(system);
    try {
      application.registerOnTermination(this::release);
    } catch (RejectedExecutionException terminated) {
      // A shutdown hook has asked for the client. Nothing is held, and no step is left.
    }
  }

  /// Makes the members that the application carries the contact points of its client.
  private static Config withOwnCluster(Config config) {
    var given = ClientSettings.of(config);
    var members = config.getObject("sampo.cluster.members").unwrapped().values();
    if (members.isEmpty()
        || !given.contactPoints().isEmpty()
        || !given.endpoints().urls().isEmpty()) {
      return config;
    }
    var secret = config.getString("sampo.client.peer-secret-file");
    return ConfigFactory.parseMap(
            Map.of(
                "sampo.client.contact-points",
                members.stream().map(member -> String.valueOf(member).strip()).toList(),
                "sampo.client.try-other-host-names",
                false,
                "sampo.client.peer-secret-file",
                secret.isEmpty() ? config.getString("sampo.cluster.peer-secret-file") : secret))
        .withFallback(config);
  }

  /// Blocks, because the coordinated shutdown, and with it the JVM, waits only for that.
  private void release() {
    RenewingSession locks;
    synchronized (this) {
      locks = session;
    }
    var released = leases.close();
    if (locks != null) {
      released = CompletableFuture.allOf(released, locks.closeAsync().toCompletableFuture());
    }
    try {
      released.get(RELEASE_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
    } catch (ExecutionException | TimeoutException unanswered) {
      LOGGER.info("no quorum has released the leases and locks of this node, so they expire");
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
    afterRelease.forEach(Runnable::run);
  }

  /// A JVM that shuts down ends the client after its last shutdown hook, which may need it.
  private BoxedUnit terminate() {
    if (!JvmShutdown.hasBegun()) {
      system.terminate();
    }
    return BoxedUnit.UNIT;
  }

  /// The extension of an actor system.
  ///
  /// @throws sampo.client.ClientException.WrongAddress if a contact point is not an address
  public static ClientSystem get(org.apache.pekko.actor.ActorSystem application) {
    return ID.get(application);
  }

  /// The extension of an actor system; see [#get(org.apache.pekko.actor.ActorSystem)].
  public static ClientSystem get(ActorSystem<?> application) {
    return get(Adapter.toClassic(application));
  }

  /// The client. Do not close it, because all parts of this package share it.
  public SampoClient client() {
    return client;
  }

  /// The session of this node's locks and elections, with the time to live
  /// `sampo.pekko.time-to-live`. The first call opens it. Do not close it: it ends with the
  /// application's actor system.
  public synchronized RenewingSession session() {
    if (session == null) {
      session = client.session(timeToLive);
    }
    return session;
  }

  /// Runs a task when the application's actors have stopped, and its leases and locks are released.
  /// The termination of its actor system waits for the task.
  public void afterRelease(Runnable task) {
    afterRelease.add(task);
  }

  LeaseSessions leases() {
    return leases;
  }

  /// The time after which others can do without this process if it fails.
  Duration timeToLive() {
    return timeToLive;
  }

  /// The actor system of the client. It can run the watches of the client.
  public ActorSystem<?> system() {
    return system;
  }
}
