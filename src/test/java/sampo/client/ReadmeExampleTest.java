package sampo.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import sampo.coordination.FencedLock;
import sampo.coordination.PrefixCache;

/// The example of a cache and a lock in the README, which is this source.
@Timeout(60)
final class ReadmeExampleTest {

  /// A resource that compares fencing tokens.
  private static final class Storage {
    long highest;

    void write(String report, long token) {
      assertThat(report).isNotEmpty();
      assertThat(token).isGreaterThanOrEqualTo(highest);
      highest = token;
    }
  }

  private static PrefixCache<String, String> example(
      SampoClient client, Storage storage, String report) {
    client.transaction().ifAbsent("orders/7").put("orders/7", "bread").run();
    long number = client.counter("orders").increment().toCompletableFuture().join();

    var config = client.keySpace("config/", Codec.UTF8, Codec.UTF8).cache(); // a local copy

    try (var session = client.session(Duration.ofSeconds(15))) {
      FencedLock lock = session.reentrantLock("nightly-report");
      lock.lock();
      try {
        storage.write(report, lock.fence().token()); // rejects a lower token than it has seen
      } finally {
        lock.unlock();
      }
    }
    return config;
  }

  @Test
  void theExampleWorks() {
    var time = new ClientTime();
    var application = time.start("remote");
    var storage = new Storage();
    try (var cluster = new TinyCluster();
        var client = SampoClient.create(application, cluster.start().address())) {
      time.get(client.put("config/a", "1"));
      var cache = example(client, storage, "all is well");
      assertThat(storage.highest).isPositive();
      Awaitility.await().until(() -> cache.view().entries().containsKey("a"));
    } finally {
      application.terminate();
    }
  }

  @Test
  void theReadmeHasThisExample() throws Exception {
    var source = Files.readString(Path.of("src/test/java/sampo/client/ReadmeExampleTest.java"));
    int first = source.indexOf("    client.transaction(");
    String example = source.substring(first, source.indexOf("\n    return", first));
    assertThat(Files.readString(Path.of("README.md"))).contains(example.stripIndent());
  }
}
