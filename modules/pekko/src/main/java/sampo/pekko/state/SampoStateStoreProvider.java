package sampo.pekko.state;

import com.typesafe.config.Config;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.persistence.state.DurableStateStoreProvider;
import org.apache.pekko.persistence.state.scaladsl.DurableStateStore;
import sampo.config.InvalidSettings;
import sampo.pekko.plugin.CallOrder;
import sampo.pekko.plugin.Plugin;

/// The durable state store as a plugin of Pekko Persistence, on the client of
/// [sampo.pekko.ClientSystem].
///
/// ```hocon
/// pekko.persistence.state.plugin = "pekko.persistence.state.sampo"
/// ```
public final class SampoStateStoreProvider implements DurableStateStoreProvider {

  /// Pekko 1.0 does not have this class.
  private static final String DELETE_REVISION_EXCEPTION =
      "org.apache.pekko.persistence.state.exception.DeleteRevisionException";

  private final SampoStateStore javaApi;
  private final ScalaStateStore scalaApi;

  /// Called by Pekko through reflection.
  ///
  /// @param settings those at `path`, which is the id of the plugin
  /// @throws InvalidSettings if the prefix is empty
  public SampoStateStoreProvider(ExtendedActorSystem system, Config settings, String path) {
    var plugin = Plugin.of(system, settings, path);
    var codec = new StateCodec(plugin.prefix(), plugin.serialization());
    var states =
        new States(
            plugin.client(), plugin.requests(), codec, SampoStateStoreProvider::rejectedDeletion);
    var queries = new StateQueries(plugin, codec);
    var order = new CallOrder(system.dispatcher());
    this.javaApi = new SampoStateStore(states, queries, order);
    this.scalaApi = new ScalaStateStore(states, queries, order);
    // An entity that has stopped may have left a deletion in progress.
    CoordinatedShutdown.get(system)
        .addTask(
            CoordinatedShutdown.PhaseBeforeActorSystemTerminate(),
            "finish-durable-state-writes",
            () -> order.whenIdle().thenApply(idle -> Done.done()));
  }

  private static RuntimeException rejectedDeletion(String message) {
    try {
      return Class.forName(DELETE_REVISION_EXCEPTION)
          .asSubclass(RuntimeException.class)
          .getConstructor(String.class)
          .newInstance(message);
    } catch (ReflectiveOperationException olderPekko) {
      return new IllegalStateException(message);
    }
  }

  @Override
  public DurableStateStore<Object> scaladslDurableStateStore() {
    return scalaApi;
  }

  @Override
  public SampoStateStore javadslDurableStateStore() {
    return javaApi;
  }
}
