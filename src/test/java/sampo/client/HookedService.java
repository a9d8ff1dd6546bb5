package sampo.client;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.awaitility.Awaitility;
import sampo.pekko.ClientSystem;

/// A process with a client of each kind, which uses them in its shutdown hook.
final class HookedService {

  private static final Duration TIMEOUT = Duration.ofSeconds(90);

  /// Half of the 25 that a client had with Pekko's defaults.
  private static final int MAX_THREADS = 12;

  private static final Map<String, SampoClient> CLIENTS = new LinkedHashMap<>();

  private HookedService() {}

  /// @param arguments an endpoint and a contact point
  public static void main(String[] arguments) {
    try {
      serve(arguments[0], arguments[1]);
    } catch (RuntimeException | InterruptedException failed) {
      failed.printStackTrace();
      Runtime.getRuntime().halt(1);
    }
  }

  private static void serve(String endpoint, String contactPoint) throws InterruptedException {
    start("connect", () -> SampoClient.connect(endpoint));
    start(
        "builder",
        () ->
            SampoClient.builder()
                .contactPoints(contactPoint)
                .setting("pekko.remote.artery.canonical.hostname", "127.0.0.1")
                .connect());
    var config =
        ConfigFactory.parseMap(
                Map.of(
                    "sampo.client.contact-points",
                    List.of(contactPoint),
                    "pekko.remote.artery.canonical.hostname",
                    "127.0.0.1"))
            .withFallback(ConfigFactory.defaultReferenceUnresolved())
            .resolve();
    start(
        "configOf",
        () ->
            SampoClient.create(
                ActorSystem.create(Behaviors.empty(), "separate", SampoClient.configOf(config))));
    var application = ActorSystem.create(Behaviors.empty(), "shop", config);
    // Pekko adds its hook with this extension.
    CoordinatedShutdown.get(application);
    CLIENTS.put("ClientSystem", ClientSystem.get(application).client().withTimeout(TIMEOUT));
    get(CLIENTS.get("ClientSystem").get("a"));
    Runtime.getRuntime().addShutdownHook(new Thread(() -> finish(application)));
    System.out.println("ready");
    new CountDownLatch(1).await();
  }

  /// Creates a client and uses it. Threads that only help with the startup end after seconds.
  private static void start(String kind, Supplier<SampoClient> create) {
    var before = Thread.getAllStackTraces().keySet();
    var client = create.get().withTimeout(TIMEOUT);
    CLIENTS.put(kind, client);
    get(client.openSession(TIMEOUT));
    get(client.watch("a", _ -> {}).started());
    IntStream.range(0, 50)
        .mapToObj(i -> client.put("a", "" + i))
        .toList()
        .forEach(HookedService::get);
    Awaitility.await()
        .pollInSameThread()
        .dontCatchUncaughtExceptions()
        .atMost(Duration.ofSeconds(45))
        .until(() -> threadsSince(before), names -> names.size() <= MAX_THREADS);
    System.out.println(kind + " has the threads " + threadsSince(before));
  }

  private static List<String> threadsSince(Set<Thread> before) {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> !before.contains(thread))
        .map(Thread::getName)
        // The other clients of this process have threads that come and go.
        .filter(name ->
            IntStream.range(1, CLIENTS.size())
                .noneMatch(i -> name.startsWith("sampo-client-" + i + "-")))
        // The size of these two pools depends on how their tasks happen to overlap.
        .map(name ->
            name.replaceFirst("^(grpc-default-executor|separate-.*default-dispatcher)-.*", "$1"))
        .distinct()
        .sorted()
        .toList();
  }

  /// Pekko's own hook runs at the same time, and has finished when the application has terminated.
  private static void finish(ActorSystem<?> application) {
    get(application.getWhenTerminated());
    CLIENTS.forEach((kind, client) -> {
      var session = get(client.openSession(TIMEOUT));
      get(session.lock(kind, TIMEOUT));
      get(client.revokeLease(session.lease()));
      client.close();
      System.out.println(kind + " has worked in the hook");
    });
  }

  private static <T> T get(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }
}
