package sampo.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.gson.Gson;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.Tracer;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.persistence.state.DurableStateStoreRegistry;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import sampo.client.Codec;
import sampo.client.KeySpace;
import sampo.client.RunningWatch;
import sampo.client.SampoClient;
import sampo.client.WatchUpdate;
import sampo.pekko.ClientSystem;
import sampo.pekko.journal.SampoReadJournal;
import sampo.pekko.state.SampoStateStore;

/// Runs the Java examples of the guides, which [GuideTextTest] compares with this source. Only it
/// finds an example that compiles but fails. It runs in real time, as [SampoTest] does.
@Tag("slow")
@Sampo
@Timeout(60)
final class PekkoDocumentTest {

  record Cart(List<String> items) {}

  /// The updates that a watch has given.
  private static final class Cache {
    final List<KeySpace.Change<String, Cart>> updates = new CopyOnWriteArrayList<>();

    void apply(KeySpace.Change<String, Cart> update) {
      updates.add(update);
    }
  }

  private static CompletionStage<Optional<Cart>> keySpace(
      SampoClient client, ActorSystem<?> system, Gson gson, Cart cart, Cache cache) {
    Codec<Cart> json = Codec.text(gson::toJson, text -> gson.fromJson(text, Cart.class));
    var carts = client.keySpace("carts/", Codec.UTF8, json);
    carts.put("42", cart); // the key is carts/42
    CompletionStage<Optional<Cart>> found = carts.get("42");
    carts.listAndWatch().runForeach(cache::apply, system);
    return found;
  }

  private static void connect(String endpoint) {
    try (var client = SampoClient.connect(endpoint)) {
      client.put("greeting", "hello").toCompletableFuture().join();
    }
  }

  private static SampoClient build(String endpoint, String password) {
    var client =
        SampoClient.builder()
            .endpoints(endpoint)
            .trustedCertificates(Path.of("/etc/shop/ca.pem")) // TLS; see also clientCertificate
            .user("shop", password)
            .timeout(Duration.ofSeconds(5)) // of a request, with its retries
            .connect();
    return client;
  }

  private static RunningWatch watch(SampoClient client, List<String> log) {
    RunningWatch watch =
        client.watch(
            "greeting",
            update -> {
              if (update instanceof WatchUpdate.Events changes) {
                changes.events().forEach(event -> log.add(event.getKv().getValue().toStringUtf8()));
              }
            });
    watch.started().toCompletableFuture().join(); // it misses no later change
    return watch;
  }

  @Test
  void theExamplesOfPlainJavaWork(SampoClient client, URI member) {
    List<String> log = new CopyOnWriteArrayList<>();
    try (var _ = watch(client, log)) {
      connect(member.getAuthority());
      await().until(() -> log.equals(List.of("hello")));
    }
    assertThatThrownBy(() -> build(member.getAuthority(), "secret")).hasMessageContaining("ca.pem");
  }

  private static CompletionStage<Long> write(SampoClient client) {
    var stock = client.keySpace("stock/", Codec.UTF8, Codec.LONG);
    stock.create("bread", 10L); // only if the key does not exist
    stock.update("bread", left -> left.orElse(0L) - 1);

    CompletionStage<Long> number =
        client.counter("orders").increment(); // nobody else gets this number
    return number;
  }

  private static CompletionStage<String> sell(SampoClient client, KeySpace<String, Long> stock) {
    return client
        .transaction()
        .ifValue(stock, "bread", 1L)
        .ifAbsent("orders/7")
        .delete(stock, "bread")
        .put("orders/7", "bread")
        .otherwise()
        .get(stock, "bread")
        .commit()
        .thenApply(result -> result.succeeded() ? "sold" : "left: " + result.get(stock, "bread"));
  }

  @Test
  void theExamplesOfWritesWork(SampoClient client) {
    var stock = client.keySpace("shelf/", Codec.UTF8, Codec.LONG);
    stock.put("bread", 1L).toCompletableFuture().join();
    assertEquals("sold", sell(client, stock).toCompletableFuture().join());
    assertEquals("left: Optional.empty", sell(client, stock).toCompletableFuture().join());
    assertEquals(1, write(client).toCompletableFuture().join());
  }

  private final List<String> printed = new CopyOnWriteArrayList<>();

  private void print(String key, String value) {
    printed.add(key + "=" + value);
  }

  @Test
  void theExampleOfAListWorks(SampoClient client) {
    var carts = client.keySpace("listed/", Codec.UTF8, Codec.UTF8);
    carts.put("42", "bread").toCompletableFuture().join();
    var page = carts.list(500).toCompletableFuture().join();
    page.items().forEach(item -> print(item.key(), item.value()));
    if (page.hasNext()) page = page.next().toCompletableFuture().join();
    assertThat(printed).containsExactly("42=bread");
    assertThat(page.hasNext()).isFalse();
  }

  private static final class Job {
    long token;

    void run(long fencingToken) {
      token = fencingToken;
    }

    void stop() {}
  }

  @Test
  void theExampleOfALockWorks(SampoClient client) {
    var job = new Job();
    try (var session = client.session(Duration.ofSeconds(15));
        var lock = session.lock("job").toCompletableFuture().join()) {
      lock.lost().thenRun(job::stop);
      job.run(lock.fencingToken());
    }
    assertThat(job.token).isPositive();
  }

  private static void observe(SampoClient client, MeterRegistry registry, Tracer tracer) {
    client.observe(operation ->
        ended ->
            Timer.builder("sampo.requests")
                .tag("operation", operation)
                .tag("outcome", ended.outcome())
                .register(registry)
                .record(ended.duration()));

    client.observe(operation -> {
      var span = tracer.spanBuilder("sampo " + operation).setSpanKind(SpanKind.CLIENT).startSpan();
      return ended ->
          span.setAttribute("outcome", ended.outcome())
              .setAttribute("attempts", ended.attempts())
              .end();
    });
  }

  @Test
  void theExamplesInJavaWork(SampoClient client) {
    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "application", local());
    try {
      var registry = new SimpleMeterRegistry();
      observe(client, registry, OpenTelemetry.noop().getTracer("test"));
      var cart = new Cart(List.of("bread"));
      var cache = new Cache();
      client.put("carts/42", "{\"items\":[]}").toCompletableFuture().join();
      var found = keySpace(client, system, new Gson(), cart, cache);
      assertThat(found.toCompletableFuture().join()).isPresent();
      await().until(() -> !cache.updates.isEmpty());
      var puts = registry.get("sampo.requests").tag("operation", "PUT").timer();
      // The example does not wait for its put.
      await().untilAsserted(() -> assertEquals(2, puts.count()));
    } finally {
      system.terminate();
    }
  }

  private static SampoClient clientOf(ActorSystem<?> system) {
    SampoClient client = ClientSystem.get(system).client();
    return client;
  }

  @Test
  void anApplicationHasAClient(URI member) {
    ActorSystem<Void> system = application(member);
    try {
      var missing = clientOf(system).get("missing").toCompletableFuture().join();
      assertEquals(0, missing.getCount());
    } finally {
      system.terminate();
    }
  }

  private static SampoStateStore follow(ActorSystem<?> system, List<String> log) {
    SampoStateStore store =
        DurableStateStoreRegistry.get(system)
            .getDurableStateStoreFor(SampoStateStore.class, SampoStateStore.IDENTIFIER);
    store
        .changes("carts", Offset.noOffset())
        .runForeach(change -> log.add(change.persistenceId()), system);
    return store;
  }

  @Test
  void theExampleOfTheReadJournalWorks(URI member) {
    ActorSystem<Void> system = application(member);
    try {
      SampoReadJournal journal =
          PersistenceQuery.get(system)
              .getReadJournalFor(SampoReadJournal.class, SampoReadJournal.IDENTIFIER);
      var ids = journal.currentPersistenceIds().runFold(0, (count, _) -> count + 1, system);
      assertThat(ids.toCompletableFuture().join()).isZero();
    } finally {
      system.terminate();
    }
  }

  @Test
  void theExampleOfAQueryWorks(URI member) {
    ActorSystem<Void> system = application(member);
    try {
      List<String> log = new CopyOnWriteArrayList<>();
      follow(system, log).upsertObject("Cart|42", 1, "bread", "carts").toCompletableFuture().join();
      await().until(() -> log.equals(List.of("Cart|42")));
    } finally {
      system.terminate();
    }
  }

  private static ActorSystem<Void> application(URI member) {
    var config =
        ConfigFactory.parseMap(Map.of("sampo.client.endpoints", List.of(member.toString())))
            .withFallback(local());
    return ActorSystem.create(Behaviors.empty(), "shop", config);
  }

  private static Config local() {
    return ConfigFactory.parseString("pekko.actor.provider = local")
        .withFallback(ConfigFactory.load());
  }
}
