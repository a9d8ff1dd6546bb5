package sampo.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.ConcurrentHashMap;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// The example of a watch and a lock in the README, which is this source.
@Timeout(60)
final class ReadmeExampleTest {

  /// The pairs below a prefix that a watch has listed.
  private static final class Cache {
    final ConcurrentHashMap<String, String> pairs = new ConcurrentHashMap<>();

    void apply(WatchUpdate update) {
      if (update instanceof WatchUpdate.Listed(_, var found, _)) {
        found.forEach(
            pair -> pairs.put(pair.getKey().toStringUtf8(), pair.getValue().toStringUtf8()));
      }
    }
  }

  /// A resource that compares fencing tokens.
  private static final class Storage {
    long highest;

    void write(String report, long token) {
      assertThat(report).isNotEmpty();
      assertThat(token).isGreaterThanOrEqualTo(highest);
      highest = token;
    }
  }

  private static void example(SampoClient client, Cache cache, Storage storage, String report) {
    client.transaction().ifAbsent("orders/7").put("orders/7", "bread").run();
    long number = client.counter("orders").increment().toCompletableFuture().join();

    client.listAndWatch("config/", cache::apply);

    try (var session = client.session(Duration.ofSeconds(15));
        var lock = session.lock("nightly-report").toCompletableFuture().join()) {
      storage.write(report, lock.fencingToken()); // rejects a lower token than it has seen
    }
  }

  @Test
  void theExampleWorks() {
    var time = new ClientTime();
    var application = time.start("remote");
    var cache = new Cache();
    var storage = new Storage();
    try (var cluster = new TinyCluster();
        var client = SampoClient.create(application, cluster.start().address())) {
      time.get(client.put("config/a", "1"));
      example(client, cache, storage, "all is well");
      assertThat(storage.highest).isPositive();
      Awaitility.await().until(() -> cache.pairs.containsKey("config/a"));
    } finally {
      application.terminate();
    }
  }

  @Test
  void theReadmeHasThisExample() throws Exception {
    var source = Files.readString(Path.of("src/test/java/sampo/client/ReadmeExampleTest.java"));
    int first = source.indexOf("    client.transaction(");
    String example = source.substring(first, source.indexOf("\n  }", first));
    assertThat(Files.readString(Path.of("README.md"))).contains(example.stripIndent());
  }
}
