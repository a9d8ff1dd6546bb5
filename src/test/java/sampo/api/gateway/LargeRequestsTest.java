package sampo.api.gateway;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import sampo.api.grpc.ClientPort;
import sampo.api.http.TestHttpClient;
import sampo.etcd.v3electionpb.CampaignRequest;
import sampo.etcd.v3electionpb.ElectionGrpc;
import sampo.fairness.Flow;
import sampo.memory.ClientMemory;
import sampo.memory.MemoryBudget;
import sampo.memory.RequestMemory;

/// Large requests of the gateway wait for the same memory as those of gRPC.
@Timeout(120)
final class LargeRequestsTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final int LIMIT = 4 << 20;
  private static final String LARGE = "A".repeat(1_000_000);

  private final MemoryBudget budget = new MemoryBudget(() -> LIMIT);
  private final ClientMemory memory =
      new ClientMemory(() -> 16 << 20, 1 << 20, new RequestMemory(budget, 64 << 20, TIMEOUT));
  private final ClientPort port = new ClientPort(memory);
  private final TestHttpClient http = new TestHttpClient(port.port());
  private final MemoryBudget.Claim all = budget.claim(LIMIT, Flow.LOCAL, () -> {});

  @AfterEach
  void allMemoryIsReturned() {
    try (port) {
      http.close();
      port.channel().shutdownNow();
      var _ = all.release();
      until(() -> budget.held() == 0 && budget.waiting() == 0 && memory.held() == 0);
    }
  }

  private static void until(Callable<Boolean> condition) {
    await().pollInterval(Duration.ofMillis(10)).until(condition);
  }

  private static String putOf(String value) {
    return "{\"key\":\"YQ==\",\"value\":\"" + value + "\"}";
  }

  private CompletableFuture<HttpResponse<String>> put(String value) {
    return http.postAsync("/v3/kv/put", putOf(value));
  }

  /// The bodies are three times the memory for calls.
  @Test
  void largePutsWaitAtTheirClientsAndASmallOnePassesThem() {
    var puts = Stream.generate(() -> put(LARGE)).limit(36).toList();
    var malformed = put(LARGE + "?");
    until(() -> budget.waiting() == 37);
    assertThat(budget.backlog().delays()).as("one for each connection").hasSize(37);
    assertThat(memory.calls().held()).isLessThan(37 * 150_000);
    assertThat(put("AAAA").join().body()).contains("\"revision\":\"2\"");
    var _ = all.release();
    assertThat(puts).allMatch(put -> put.join().statusCode() == 200);
    assertThat(malformed.join().statusCode()).isEqualTo(400);
  }

  @Test
  void aBodyOfUnknownLengthAndOneThatExpectsContinueWaitToo() throws Exception {
    var body = putOf(LARGE).getBytes(US_ASCII);
    var chunks = HttpRequest.BodyPublishers.ofInputStream(() -> new ByteArrayInputStream(body));
    var puts =
        Stream.of(
                http.request("/v3/kv/put").POST(chunks),
                http.posting("/v3/kv/put", putOf(LARGE)).expectContinue(true))
            .map(http::sendAsync)
            .toList();
    until(() -> budget.waiting() == 2);
    var _ = all.release();
    assertThat(puts).allMatch(put -> put.join().statusCode() == 200);
  }

  @Test
  void aClientThatHasGoneReturnsItsMemoryAtItsTurn() throws IOException {
    try (var socket = connect()) {
      send(socket, post("/v3/kv/put", putOf(LARGE)).substring(0, 80_000)).join();
      until(() -> budget.waiting() == 1);
    }
    var _ = all.release();
    until(() -> budget.held() == 0 && budget.waiting() == 0);
    assertThat(port.member().store().view().revision()).isEqualTo(1);
  }

  /// The responses to the puts follow that of the lock, so their memory would be held without
  /// limit.
  @Test
  void pipelinedBodiesClaimMemoryOnlyAtTheirTurn() throws Exception {
    grantLeases();
    var _ = all.release();
    assertThat(http.post("/v3/lock/lock", lock(7)).statusCode()).isEqualTo(200);
    try (var socket = connect()) {
      var small = post("/v3/kv/put", putOf("AAAA"));
      var justLarge = post("/v3/kv/put", putOf("A".repeat(65_536)));
      var puts = post("/v3/kv/put", putOf(LARGE)) + small + justLarge + justLarge + small;
      var sent = send(socket, post("/v3/lock/lock", lock(8)) + puts + "GET /last HTTP/1.0\r\n\r\n");
      until(() -> port.member().store().view().revision() == 3 && memory.calls().held() > 65_536);
      assertThat(put(LARGE).join().statusCode()).isEqualTo(200);
      until(() -> budget.held() == 0);
      assertThat(http.post("/v3/lease/revoke", "{\"ID\":7}").statusCode()).isEqualTo(200);
      var responses = new String(socket.getInputStream().readAllBytes(), US_ASCII);
      assertThat(responses.split(" 200 OK", -1)).hasSize(1 + 6);
      assertThat(responses)
          .containsSubsequence("\"6\"", "\"7\"", "\"8\"", "\"9\"", "\"10\"", "404");
      sent.join();
    }
  }

  @Test
  void campaignsThatWaitHoldNoMemoryOfOtherRequests() throws Exception {
    grantLeases();
    var _ = all.release();
    assertThat(http.post("/v3/election/campaign", campaign(7, "")).statusCode()).isEqualTo(200);
    var overHttp = http.postAsync("/v3/election/campaign", campaign(8, "A".repeat(400_000)));
    var overGrpc = ElectionGrpc.newFutureStub(port.channel()).campaign(campaign(9, 400_000));
    until(() -> port.member().store().view().revision() == 4);
    until(() -> budget.held() == 0 && memory.calls().held() < 50_000);
    assertThat(memory.held()).isGreaterThan(800_000);
    assertThat(overHttp).isNotDone();
    assertThat(overGrpc).isNotDone();
  }

  /// A quarter of the memory is for calls that wait without limit.
  @Test
  void campaignsBeyondTheirMemoryAreRejected() throws Exception {
    grantLeases();
    var _ = all.release();
    assertThat(memory.takeLasting(3 << 20)).isTrue();
    assertThat(http.post("/v3/election/campaign", campaign(7, LARGE)).statusCode()).isEqualTo(429);
    assertThat(ElectionGrpc.newFutureStub(port.channel()).campaign(campaign(8, 1_000_000)))
        .failsWithin(TIMEOUT)
        .withThrowableThat()
        .withMessageContaining("too many requests");
    assertThat(port.member().store().view().revision()).isEqualTo(1);
    memory.giveBackLasting(3 << 20);
  }

  private void grantLeases() throws Exception {
    for (int id = 7; id <= 9; id++) {
      var grant = "{\"ID\":" + id + ",\"TTL\":600}";
      assertThat(http.post("/v3/lease/grant", grant).statusCode()).isEqualTo(200);
    }
  }

  private static String lock(int lease) {
    return "{\"name\":\"bA==\",\"lease\":\"" + lease + "\"}";
  }

  private static String campaign(int lease, String value) {
    return "{\"name\":\"YQ==\",\"lease\":\"" + lease + "\",\"value\":\"" + value + "\"}";
  }

  private static CampaignRequest campaign(int lease, int bytes) {
    return CampaignRequest.newBuilder()
        .setName(ByteString.copyFromUtf8("a"))
        .setLease(lease)
        .setValue(ByteString.copyFrom(new byte[bytes]))
        .build();
  }

  private Socket connect() throws IOException {
    return new Socket(InetAddress.getLoopbackAddress(), port.port());
  }

  private static String post(String path, String body) {
    return "POST %s HTTP/1.1\r\nHost: localhost\r\nContent-Length: %d\r\n\r\n%s"
        .formatted(path, body.length(), body);
  }

  private static CompletableFuture<Void> send(Socket socket, String text) {
    return CompletableFuture.runAsync(
        () -> {
          try {
            socket.getOutputStream().write(text.getBytes(US_ASCII));
          } catch (IOException broken) {
            throw new UncheckedIOException(broken);
          }
        },
        Thread::startVirtualThread);
  }
}
