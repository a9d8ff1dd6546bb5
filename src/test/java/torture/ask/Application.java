package torture.ask;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.persistence.state.DurableStateStoreRegistry;
import sampo.client.RenewingSession;
import sampo.client.SampoClient;
import sampo.pekko.ClientSystem;
import sampo.pekko.state.SampoStateStore;

/// An application as the manual describes it: one client, one renewing session, and the durable
/// state store.
record Application(
    String name,
    ActorSystem<?> system,
    SampoClient client,
    RenewingSession session,
    SampoStateStore store)
    implements AutoCloseable {

  /// Longer than a fault. The end of a lease would hide the keys that nobody owns.
  private static final Duration TIME_TO_LIVE = Duration.ofSeconds(45);

  /// @param settings those that differ from the defaults
  static Application start(String name, Config settings) {
    var system = ActorSystem.create(Behaviors.empty(), "application", ConfigFactory.load(settings));
    var client = ClientSystem.get(system).client();
    var store =
        DurableStateStoreRegistry.get(system)
            .getDurableStateStoreFor(SampoStateStore.class, SampoStateStore.IDENTIFIER);
    return new Application(name, system, client, client.session(TIME_TO_LIVE), store);
  }

  static <T> T get(CompletionStage<T> stage) throws InterruptedException, ExecutionException {
    return stage.toCompletableFuture().get();
  }

  @Override
  public void close() {
    session.close();
    system.terminate();
  }

  @Override
  public String toString() {
    return name;
  }
}
