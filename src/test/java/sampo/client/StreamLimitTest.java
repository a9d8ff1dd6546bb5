package sampo.client;

import static org.assertj.core.api.Assertions.assertThat;
import static sampo.client.RecipeRules.await;
import static sampo.client.RecipeRules.get;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import sampo.api.grpc.ClientPort;

/// A client behind a proxy that allows few streams on each connection.
@Timeout(120)
final class StreamLimitTest {

  private static final int STREAMS = 12;

  private final ClientPort port = new ClientPort();
  private final GrpcProxy proxy = new GrpcProxy("127.0.0.1:" + port.port(), STREAMS);
  private final SampoClient client = CoordinationFixture.builder(proxy.endpoint()).connect();

  @AfterEach
  void stop() {
    client.close();
    proxy.close();
    port.close();
  }

  @Test
  void eachOfManyWatchesGetsItsEvent() {
    var told = new AtomicInteger();
    var watches =
        IntStream.range(0, 5 * STREAMS)
            .mapToObj(_ ->
                client.watch(
                    "a", update -> told.addAndGet(update instanceof WatchUpdate.Events ? 1 : 0)))
            .toList();
    watches.forEach(watch -> get(watch.started()));
    get(client.put("a", "1"));
    await(() -> told.get() == watches.size());
    watches.forEach(RunningWatch::close);
    await(() -> proxy.watches() == 0);
  }

  @Test
  void aRenewalDoesNotWaitForRequestsThatFillTheConnection() {
    long lease = get(client.grantLease(RecipeRules.TTL)).getID();
    var held = IntStream.range(0, STREAMS).mapToObj(_ -> proxy.holdRequest("Range")).toList();
    IntStream.range(0, 3 * STREAMS).forEach(_ -> client.get("a"));
    held.forEach(GrpcProxy.Held::awaitArrival);
    assertThat(get(client.keepLeaseAlive(lease)).getTTL()).isPositive();
  }
}
