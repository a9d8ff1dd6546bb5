package sampo.pekko.state;

import com.google.protobuf.ByteString;
import com.typesafe.config.Config;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.persistence.state.DurableStateStoreProvider;
import org.apache.pekko.persistence.state.scaladsl.DurableStateStore;
import org.apache.pekko.serialization.SerializationExtension;
import sampo.config.InvalidSettings;
import sampo.pekko.ClientSystem;
import sampo.remoting.SchedulerTime;

/// The durable state store as a plugin of Pekko Persistence, on the client of [ClientSystem].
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
    var prefix = ByteString.copyFromUtf8(settings.getString("prefix"));
    if (prefix.isEmpty()) {
      throw new InvalidSettings(
          path + ".prefix is empty: set one that no other key has, such as \"pekko/state/\"");
    }
    var client = ClientSystem.get(system).client();
    var codec = new StateCodec(prefix, SerializationExtension.get(system));
    var requests =
        new RetriedRequests(
            SchedulerTime.of(system), system.dispatcher(), settings.getDuration("retry-for"));
    var states = new States(client, requests, codec, SampoStateStoreProvider::rejectedDeletion);
    var queries = new StateQueries(client, requests, codec);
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
