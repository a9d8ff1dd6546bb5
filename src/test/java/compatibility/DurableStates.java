package compatibility;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.persistence.query.DeletedDurableState;
import org.apache.pekko.persistence.query.DurableStateChange;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.UpdatedDurableState;
import org.apache.pekko.persistence.state.DurableStateStoreRegistry;
import org.apache.pekko.serialization.SerializerWithStringManifest;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import sampo.pekko.state.SampoStateStore;

/// An application with the durable state store. It uses only public classes, so that it also runs
/// with the jar of a release.
public final class DurableStates implements AutoCloseable {

  /// It has characters that the format escapes, as has the manifest.
  static final String TAG = "carts +ä";

  private static final String SETTINGS =
      """
      pekko.loggers = ["org.apache.pekko.event.slf4j.Slf4jLogger"]
      pekko.actor.serializers.cart = "%s"
      pekko.actor.serialization-bindings { "%s" = cart }
      pekko.persistence.state.plugin = "pekko.persistence.state.sampo"
      pekko.persistence.state.sampo.retry-for = 60 s
      sampo.client { endpoints = ["http://127.0.0.1:%s"], timeout = 60 s }
      sampo.client { attempt-timeout = 30 s, knock-timeout = 30 s }
      """;

  record Cart(String items) {}

  /// Reads the manifest into the state, so that a description shows it.
  public static final class CartSerializer extends SerializerWithStringManifest {
    @Override
    public int identifier() {
      return 4711;
    }

    @Override
    public String manifest(Object cart) {
      return "cart v1\n+ä";
    }

    @Override
    public byte[] toBinary(Object cart) {
      return ((Cart) cart).items().getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public Object fromBinary(byte[] bytes, String manifest) {
      return new Cart(new String(bytes, StandardCharsets.UTF_8) + " as " + manifest);
    }
  }

  private final ActorSystem<Void> system;
  private final SampoStateStore store;

  DurableStates(int clientPort) {
    var settings =
        SETTINGS.formatted(CartSerializer.class.getName(), Cart.class.getName(), clientPort);
    var config =
        ConfigFactory.parseString(settings)
            .withFallback(ConfigFactory.defaultReference())
            .resolve();
    system = ActorSystem.create(Behaviors.empty(), "shop", config);
    store =
        DurableStateStoreRegistry.get(system).getDurableStateStoreFor(SampoStateStore.class, "");
  }

  /// Writes each kind of value, and describes them. Takes a member's client port, and the file for
  /// the description.
  public static void main(String[] arguments) throws IOException {
    try (var states = new DurableStates(Integer.parseInt(arguments[0]))) {
      for (int revision = 1; revision <= 10; revision++) {
        states.upsert("Cart|updated", revision, new Cart("bread\n" + revision), TAG);
      }
      states.upsert("Cart|empty лес", 1, new Cart(""), TAG);
      states.upsert("Text|without a tag and a manifest", 1, "text", "");
      states.upsert("Cart|deleted", 1, new Cart("milk"), TAG);
      get(states.store.deleteObject("Cart|deleted", 2));
      Files.write(Path.of(arguments[1]), states.describe());
    }
  }

  void upsert(String id, long revision, Object state, String tag) {
    get(store.upsertObject(id, revision, state, tag));
  }

  /// The states, and the changes with their offsets, which projections store.
  List<String> describe() {
    var lines = new ArrayList<String>();
    for (String id : list(store.currentPersistenceIds(Optional.empty(), Long.MAX_VALUE))) {
      var found = get(store.getObject(id));
      lines.add("%s: revision %s, %s".formatted(id, found.revision(), found.value()));
    }
    list(store.currentChanges(TAG, Offset.noOffset())).forEach(change -> lines.add(text(change)));
    return lines.stream().map(line -> line.replace("\n", "\\n")).toList();
  }

  private static String text(DurableStateChange<Object> change) {
    var details =
        switch (change) {
          case UpdatedDurableState<Object> updated ->
              List.of("update", updated.revision(), updated.timestamp(), updated.value());
          case DeletedDurableState<Object> deleted ->
              List.of("deletion", deleted.revision(), deleted.timestamp());
          default -> throw new AssertionError(change);
        };
    return "%s: %s %s".formatted(change.offset(), change.persistenceId(), details);
  }

  private <T> List<T> list(Source<T, ?> source) {
    return get(source.runWith(Sink.seq(), system));
  }

  private static <T> T get(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  @Override
  public void close() {
    system.terminate();
    get(system.getWhenTerminated());
  }
}
