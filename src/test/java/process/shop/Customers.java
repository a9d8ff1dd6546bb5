package process.shop;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/// The load on the sample: each counter has one caller, which increments it through any node. So
/// each acknowledged value must be above the one before, and at most the number of attempts.
final class Customers {

  static final int COUNTERS = 12;

  /// The load leaves the cores to the nodes.
  private static final Duration INTERVAL = Duration.ofMillis(500);

  final List<String> violations = new CopyOnWriteArrayList<>();
  private final AtomicLongArray acknowledged = new AtomicLongArray(COUNTERS);
  private final List<ShopNode> nodes;
  private final HttpClient http =
      HttpClient.newBuilder()
          .version(HttpClient.Version.HTTP_1_1)
          .connectTimeout(Duration.ofSeconds(1))
          .build();

  Customers(List<ShopNode> nodes) {
    this.nodes = nodes;
  }

  void start() {
    IntStream.range(0, COUNTERS).forEach(id -> Thread.ofVirtual().start(() -> increment(id)));
  }

  private void increment(int id) {
    var random = new Random(id);
    try {
      for (long attempts = 1; ; attempts++) {
        var node = nodes.get(random.nextInt(nodes.size()));
        var value = send(node, "POST", "/counters/" + id).map(Long::parseLong);
        if (value.isPresent()) {
          long before = acknowledged.getAndSet(id, value.get());
          if (value.get() <= before || value.get() > attempts) {
            violations.add(
                "counter %d is %d after %d, in attempt %d"
                    .formatted(id, value.get(), before, attempts));
          }
        }
        LockSupport.parkNanos(INTERVAL.toNanos());
      }
    } catch (InterruptedException ended) {
      Thread.currentThread().interrupt();
    }
  }

  /// @return the body; empty unless the request has succeeded
  Optional<String> send(ShopNode node, String method, String path) throws InterruptedException {
    var request =
        HttpRequest.newBuilder(URI.create(node.url(path)))
            .method(method, HttpRequest.BodyPublishers.noBody())
            .timeout(Duration.ofSeconds(5))
            .build();
    try {
      var response = http.send(request, HttpResponse.BodyHandlers.ofString());
      return Optional.of(response.body().strip()).filter(_ -> response.statusCode() == 200);
    } catch (IOException failed) {
      return Optional.empty();
    }
  }

  /// The last acknowledged value of each counter.
  List<Long> values() {
    return IntStream.range(0, COUNTERS).mapToObj(acknowledged::get).toList();
  }

  /// Whether each counter has an acknowledged increment that began after these values.
  boolean areBeyond(List<Long> before) {
    return IntStream.range(0, COUNTERS).allMatch(id -> acknowledged.get(id) > before.get(id) + 1);
  }
}
