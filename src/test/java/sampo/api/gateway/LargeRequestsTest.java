package sampo.api.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import sampo.api.grpc.ClientPort;
import sampo.api.http.TestHttpClient;
import sampo.fairness.Flow;
import sampo.memory.ClientMemory;
import sampo.memory.MemoryBudget;
import sampo.memory.RequestMemory;

/// Large requests of the gateway wait for the same memory as those of gRPC.
final class LargeRequestsTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final int LIMIT = 250_000;
  private static final String LARGE = "A".repeat(100_000);

  private final MemoryBudget budget = new MemoryBudget(() -> LIMIT);
  private final ClientPort port =
      new ClientPort(
          new ClientMemory(
              () -> Long.MAX_VALUE, Long.MAX_VALUE, new RequestMemory(budget, 100, TIMEOUT)));
  private final TestHttpClient http = new TestHttpClient(port.port());
  private final MemoryBudget.Claim all = budget.claim(LIMIT, Flow.LOCAL, () -> {});

  @AfterEach
  void allMemoryIsReturned() {
    try (http;
        port) {
      var _ = all.release();
      await().atMost(TIMEOUT).until(() -> budget.held() == 0 && budget.waiting() == 0);
    }
  }

  private CompletableFuture<HttpResponse<String>> put(String value) {
    return http.postAsync("/v3/kv/put", "{\"key\":\"YQ==\",\"value\":\"" + value + "\"}");
  }

  @Test
  void largePutsWaitForMemoryAndASmallOnePassesThem() {
    var puts = Stream.generate(() -> put(LARGE)).limit(5).toList();
    var malformed = put(LARGE + "?");
    await().atMost(TIMEOUT).until(() -> budget.waiting() == 6);
    assertThat(budget.backlog().delays()).as("one for each connection").hasSize(6);
    assertThat(put("AAAA").join().body()).contains("\"revision\":\"2\"");
    var _ = all.release();
    assertThat(puts).allMatch(put -> put.join().statusCode() == 200);
    assertThat(malformed.join().statusCode()).isEqualTo(400);
  }

  @Test
  void thePutOfAClientThatHasGoneLeavesTheQueue() {
    var put = put(LARGE);
    await().atMost(TIMEOUT).until(() -> budget.waiting() == 1);
    put.cancel(true);
    await().atMost(TIMEOUT).until(() -> budget.waiting() == 0);
  }

  /// It would hold the memory until it is elected.
  @Test
  void aCampaignClaimsNoMemory() throws Exception {
    var campaign = "{\"name\":\"YQ==\",\"lease\":\"7\",\"value\":\"" + LARGE + "\"}";
    assertThat(http.post("/v3/lease/grant", "{\"ID\":7,\"TTL\":600}").statusCode()).isEqualTo(200);
    assertThat(http.post("/v3/election/campaign", campaign).statusCode()).isEqualTo(200);
  }
}
