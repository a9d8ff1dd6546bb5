package sampo.pekko;

import com.typesafe.config.Config;
import java.time.Duration;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.apache.pekko.actor.ExtensionIdProvider;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import sampo.client.SampoClient;
import sampo.util.threads.JvmShutdown;
import scala.concurrent.ExecutionContext;
import scala.runtime.BoxedUnit;

/// The client of an application's actor system, for the parts of this package. It is a Pekko
/// extension: each actor system has one, which starts when it is first used, and ends after it. At
/// SIGTERM it works until all shutdown hooks of the JVM have finished.
///
/// The client has an actor system of its own. The application can therefore be in any Pekko
/// cluster, and its remoting needs neither the frame size nor the TLS settings of the members. The
/// settings are those below `sampo.client` in the configuration of the application.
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

  private final ActorSystem<Void> system;
  private final SampoClient client;
  private final Duration timeToLive;

  private ClientSystem(ExtendedActorSystem application) {
    Config config = SampoClient.configOf(application.settings().config());
    this.system = ActorSystem.create(Behaviors.empty(), application.name() + "-sampo", config);
    // Later than all of the application's callbacks of registerOnTermination.
    application
        .whenTerminated()
        .onComplete(ended -> terminate(), ExecutionContext.fromExecutor(Runnable::run));
    this.client = SampoClient.create(system);
    this.timeToLive = application.settings().config().getDuration("sampo.pekko.time-to-live");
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

  /// The time after which others can do without this process if it fails.
  Duration timeToLive() {
    return timeToLive;
  }

  /// The actor system of the client. It can run the watches of the client.
  public ActorSystem<?> system() {
    return system;
  }
}
