package torture;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import sampo.client.RenewingSession;
import sampo.client.SampoClient;
import sampo.client.WatchUpdate;

/// The application of `ops/bench --age`, behind the line protocol of `src/test/go/bench/hosted.go`.
/// The benchmark compiles this file alone, so it uses no other class of the tests.
final class AgingClient {

  private static final Duration TTL = Duration.ofSeconds(10);
  private static final Map<String, AgingClient> CLIENTS = new ConcurrentHashMap<>();

  private final SampoClient client;
  private final RenewingSession session;
  private final CompletableFuture<?> watchEnded;

  /// @param arguments the directory with the certificates and the peer secret
  public static void main(String[] arguments) {
    var files = Path.of(arguments[0]);
    new BufferedReader(new InputStreamReader(System.in, UTF_8))
        .lines()
        .forEach(line -> Thread.startVirtualThread(() -> run(files, List.of(line.split(" ", -1)))));
    Runtime.getRuntime().halt(0);
  }

  private static void run(Path files, List<String> words) {
    try {
      if (words.get(2).equals("open")) {
        var failed = CLIENTS.put(words.get(1), new AgingClient(files, words.get(3), words.get(4)));
        if (failed != null) {
          failed.client.close();
        }
      } else {
        Objects.requireNonNull(CLIENTS.get(words.get(1))).call(words.get(2), words.get(3));
      }
      System.out.println(words.getFirst() + " ok");
    } catch (RuntimeException failure) {
      System.out.println(words.getFirst() + " failed " + failure.toString().replace('\n', ' '));
    }
  }

  /// @param addresses client URLs for gRPC, or peer addresses for remoting
  private AgingClient(Path files, String addresses, String password) {
    var builder = SampoClient.builder().user("root", password);
    client =
        addresses.startsWith("https:")
            ? builder
                .endpoints(addresses.split(",", -1))
                .trustedCertificates(files.resolve("ca.pem"))
                .clientCertificate(files.resolve("member.pem"), files.resolve("key.pem"))
                .connect()
            : builder
                .contactPoints(addresses.split(",", -1))
                .peerSecretFile(files.resolve("secret"))
                .setting("sampo.client.pekko.remote.artery.canonical.hostname", "127.0.0.1")
                .connect();
    session = client.session(TTL);
    watchEnded = client.listAndWatch("/watched", _ -> {}).ended().toCompletableFuture();
  }

  private void call(String verb, String argument) {
    if (watchEnded.isDone()) {
      throw new IllegalStateException("the client's first watch has ended: " + watchEnded);
    }
    switch (verb) {
      case "request" -> {
        await(client.put(argument, "value"));
        await(client.get(argument));
      }
      case "hold" -> await(session.lock(argument));
      case "watch" -> watchOwnPut(argument);
      case "recipes" -> useRecipes(argument);
      default -> throw new IllegalArgumentException(verb);
    }
  }

  private void watchOwnPut(String key) {
    var seen = new CompletableFuture<Long>();
    try (var watch =
        client.watch(
            key,
            update -> {
              if (update instanceof WatchUpdate.Events(_, var events) && !events.isEmpty()) {
                seen.complete(events.getFirst().getKv().getModRevision());
              }
            })) {
      await(watch.started());
      long revision = await(client.put(key, "value")).getHeader().getRevision();
      if (await(seen) != revision) {
        throw new IllegalStateException("the put at " + revision + " was seen at " + await(seen));
      }
    }
    await(client.delete(key));
  }

  private void useRecipes(String name) {
    try (var other = client.session(TTL);
        var _ = await(other.lock(name))) {
      var abandoned = session.lock(name).toCompletableFuture();
      try {
        await(client.counter(name).increment());
      } finally {
        abandoned.cancel(false);
      }
    }
    await(session.lock(name + "-own")).close();
    await(client.delete(name));
  }

  private static <T> T await(CompletionStage<T> stage) {
    return stage.toCompletableFuture().orTimeout(20, TimeUnit.SECONDS).join();
  }
}
