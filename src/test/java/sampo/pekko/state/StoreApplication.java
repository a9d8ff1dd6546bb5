package sampo.pekko.state;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.persistence.query.DeletedDurableState;
import org.apache.pekko.persistence.query.DurableStateChange;
import org.apache.pekko.persistence.query.UpdatedDurableState;
import org.apache.pekko.persistence.state.DurableStateStoreRegistry;
import org.apache.pekko.persistence.state.javadsl.DurableStateStore;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import sampo.client.SampoClient;
import sampo.pekko.ClientSystem;

/// An actor system with the setup of `docs/guides/persistence.md`.
final class StoreApplication implements AutoCloseable {

  /// The timeouts are long, so that a machine that stalls fails no test.
  private static final String DEFAULTS =
      """
      pekko.loggers = ["org.apache.pekko.event.slf4j.Slf4jLogger"]
      pekko.remote.artery.canonical { hostname = "127.0.0.1", port = 0 }
      pekko.persistence.state.sampo { retry-for = 60 s, recovery-timeout = 120 s }
      pekko.coordinated-shutdown.default-phase-timeout = 60 s
      """;

  final ActorSystem<Void> system;
  final SampoStateStore store;

  /// The client, for the keys themselves.
  final SampoClient client;

  private final AtomicInteger actors = new AtomicInteger();

  StoreApplication(Map<String, ?> settings) {
    this(ConfigFactory.parseMap(settings));
  }

  StoreApplication(Config settings) {
    var config =
        settings
            .withFallback(ConfigFactory.parseString(DEFAULTS))
            .withFallback(documented().withoutPath("sampo.client"))
            .withFallback(ConfigFactory.defaultReference())
            .resolve();
    system = ActorSystem.create(Behaviors.empty(), "shop", config);
    store =
        DurableStateStoreRegistry.get(system).getDurableStateStoreFor(SampoStateStore.class, "");
    client = ClientSystem.get(system).client();
  }

  private static Config documented() {
    return ConfigFactory.parseString(documented("docs/guides/persistence.md", "hocon"));
  }

  /// The last block of a language in a page of the manual.
  static String documented(String path, String language) {
    try {
      var page = Files.readString(Path.of(path));
      int first = page.indexOf('\n', page.lastIndexOf("```" + language)) + 1;
      return page.substring(first, page.indexOf("\n```", first));
    } catch (IOException missing) {
      throw new UncheckedIOException(missing);
    }
  }

  static <T> T get(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  <T> List<T> list(Source<T, ?> source) {
    return get(source.runWith(Sink.seq(), system));
  }

  <T> ActorRef<T> spawn(Behavior<T> behavior) {
    return system.systemActorOf(behavior, "actor-" + actors.incrementAndGet(), Props.empty());
  }

  /// A state as `REVISION VALUE`.
  String read(String id) {
    return read(store, id);
  }

  static String read(DurableStateStore<Object> store, String id) {
    var found = get(store.getObject(id));
    return found.revision() + " " + found.value().orElse("none");
  }

  /// A change as `ID REVISION VALUE`.
  static String describe(DurableStateChange<Object> change) {
    return change instanceof UpdatedDurableState<Object> updated
        ? change.persistenceId() + " " + updated.revision() + " " + updated.value()
        : change.persistenceId() + " " + ((DeletedDurableState<?>) change).revision() + " none";
  }

  @Override
  public void close() {
    system.terminate();
    get(system.getWhenTerminated());
  }
}
