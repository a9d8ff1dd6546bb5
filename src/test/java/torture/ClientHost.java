package torture;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.lease.LeaseKeepAliveResponse;
import io.etcd.jetcd.support.Observers;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import sampo.client.SampoClient;
import sampo.client.WatchUpdate;

/// jetcd and `SampoClient` behind the line protocol of `src/test/go/bench/hosted.go`.
/// `ops/dev/test-clients` compiles this file alone, so it uses no other class of the tests.
final class ClientHost {

  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final Duration TTL = Duration.ofSeconds(10);

  private interface Hosted {
    CompletionStage<?> call(String verb, String argument, Consumer<String> emit);
  }

  private final Map<String, Hosted> clients = new ConcurrentHashMap<>();

  public static void main(String[] arguments) {
    var host = new ClientHost();
    new BufferedReader(new InputStreamReader(System.in, UTF_8))
        .lines()
        .forEach(line -> Thread.startVirtualThread(() -> host.run(List.of(line.split(" ", -1)))));
    Runtime.getRuntime().halt(0);
  }

  private void run(List<String> words) {
    Consumer<String> respond = text -> System.out.println(words.getFirst() + " " + text);
    String name = words.get(1);
    try {
      if (words.get(2).equals("open")) {
        String[] urls = words.get(3).split(",", -1);
        String password = words.get(4);
        clients.put(name, name.startsWith("jetcd") ? jetcd(urls, password) : sampo(urls, password));
      } else {
        Objects.requireNonNull(clients.get(name))
            .call(words.get(2), words.get(3), value -> respond.accept("value " + value))
            .toCompletableFuture()
            .join();
      }
      respond.accept("ok");
    } catch (RuntimeException failure) {
      var cause = Objects.requireNonNullElse(failure.getCause(), failure);
      respond.accept("failed " + cause.toString().replace('\n', ' '));
    }
  }

  private static Hosted jetcd(String[] urls, String password) {
    var builder = Client.builder().endpoints(urls);
    var client =
        (password.isEmpty() ? builder : builder.user(bytes("root")).password(bytes(password)))
            .build();
    return (verb, argument, emit) ->
        switch (verb) {
          case "put" -> client.getKVClient().put(bytes(argument), bytes("value"));
          case "get" -> client.getKVClient().get(bytes(argument));
          case "watch" -> watch(client, argument, emit);
          case "lease" -> renew(client, argument, emit);
          default -> throw new IllegalArgumentException(verb);
        };
  }

  /// jetcd also reports the errors after which it resumes a stream, so only a completion ends it.
  private static CompletionStage<?> watch(Client client, String key, Consumer<String> emit) {
    var ended = new CompletableFuture<Boolean>();
    var listener =
        Watch.listener(
            response ->
                response
                    .getEvents()
                    .forEach(event -> emit.accept(event.getKeyValue().getValue().toString())),
            System.err::println,
            () -> ended.complete(true));
    var _ = client.getWatchClient().watch(bytes(key), listener);
    return ended;
  }

  private static CompletionStage<?> renew(Client client, String lease, Consumer<String> emit) {
    var ended = new CompletableFuture<Boolean>();
    var observer =
        Observers.<LeaseKeepAliveResponse>builder()
            .onNext(_ -> emit.accept(lease))
            .onError(System.err::println)
            .onCompleted(() -> ended.complete(true))
            .build();
    var _ = client.getLeaseClient().keepAlive(Long.parseLong(lease), observer);
    return ended;
  }

  private static Hosted sampo(String[] urls, String password) {
    var builder = SampoClient.builder().endpoints(urls).timeout(TIMEOUT);
    var client = (password.isEmpty() ? builder : builder.user("root", password)).connect();
    return (verb, argument, emit) ->
        switch (verb) {
          case "put" -> client.put(argument, "value");
          case "get" -> client.get(argument);
          case "watch" -> client.watch(argument, update -> emitValues(update, emit)).ended();
          case "lease" -> {
            var session = client.openSession(TTL).toCompletableFuture().join();
            emit.accept(Long.toString(session.lease()));
            yield session.ended();
          }
          default -> throw new IllegalArgumentException(verb);
        };
  }

  private static void emitValues(WatchUpdate update, Consumer<String> emit) {
    if (update instanceof WatchUpdate.Events(_, var events)) {
      events.forEach(event -> emit.accept(event.getKv().getValue().toStringUtf8()));
    }
  }

  private static ByteSequence bytes(String text) {
    return ByteSequence.from(text, UTF_8);
  }
}
