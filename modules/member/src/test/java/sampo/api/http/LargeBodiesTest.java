package sampo.api.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import sampo.api.EmbeddedTime;
import sampo.fairness.Flow;
import sampo.fixture.ManualTime;
import sampo.memory.ClientMemory;
import sampo.memory.MemoryBudget;
import sampo.memory.RequestMemory;
import sampo.memory.Uploads;

/// A connection is closed only for time that its client takes, in virtual time.
final class LargeBodiesTest {

  private static final int BODY_BYTES = 200_000;
  private static final int CALL_MEMORY = 12 << 20;

  private final MemoryBudget budget = new MemoryBudget(() -> BODY_BYTES);
  private final ClientMemory memory =
      new ClientMemory(
          () -> 16 << 20, 0, new RequestMemory(budget, 8 << 20, Duration.ofSeconds(10)));
  private final ManualTime time = new ManualTime();
  private final EmbeddedChannel channel = new EmbeddedChannel();
  private final CompletableFuture<Request> served = new CompletableFuture<>();

  @BeforeEach
  void connect() {
    Endpoint neverResponds =
        request -> {
          served.complete(request);
          return new CompletableFuture<>();
        };
    var site = new HttpConnections.Site(neverResponds, StreamEndpoint.NONE, AccessRules.OPEN);
    new HttpConnections(site, HttpLimits.of(1 << 20), memory, new EmbeddedTime(time))
        .accept(channel.pipeline());
  }

  @AfterEach
  void allMemoryIsReturned() {
    if (channel.isOpen()) {
      channel.pipeline().firstContext().close();
    }
    channel.finishAndReleaseAll();
    assertThat(budget.held() + budget.waiting() + memory.held()).isZero();
    assertThat(memory.requests().firstBytes()).isZero();
  }

  private void send(String text) {
    channel.writeInbound(Unpooled.copiedBuffer(text, US_ASCII));
  }

  private void begin(int announced, int sent) {
    send("POST / HTTP/1.1\r\nHost: localhost\r\nContent-Length: " + announced + "\r\n\r\n");
    send("A".repeat(sent));
  }

  private void pass(int seconds) {
    for (int i = 0; i < seconds; i++) {
      channel.runPendingTasks();
      time.advance(Duration.ofSeconds(1));
      channel.runPendingTasks();
    }
  }

  @Test
  void theTimeoutOfARequestBeginsAgainWhenItsMemoryIsGranted() {
    var all = budget.claim(BODY_BYTES, Flow.LOCAL, () -> {});
    begin(BODY_BYTES, 70_000);
    pass(600);
    assertThat(channel.isOpen()).isTrue();
    assertThat(channel.config().isAutoRead()).isFalse();
    all.release();
    channel.runPendingTasks();
    assertThat(channel.config().isAutoRead()).isTrue();
    pass(9);
    assertThat(budget.held()).isEqualTo(BODY_BYTES);
    pass(3);
    assertThat(channel.isOpen()).isFalse();
  }

  @Test
  void aBodyMayTakeAnyTimeWhileItArrives() {
    begin(BODY_BYTES, 0);
    for (int sent = 0; sent < BODY_BYTES; sent += 1000) {
      pass(1);
      send("A".repeat(1000));
    }
    assertThat(served).isCompletedWithValueMatching(got -> got.body().length == BODY_BYTES);
  }

  @Test
  void aSlowBodyYieldsItsMemoryAndClaimsItAgain() {
    int length = 1_000_000;
    begin(length, 70_000);
    var other = budget.claim(BODY_BYTES, Flow.LOCAL, () -> {});
    int sent = 70_000;
    for (; channel.config().isAutoRead() && sent < length; sent += 1000) {
      pass(1);
      send("A".repeat(1000));
      assertThat(other.isGranted() || sent == 70_000).isTrue();
    }
    assertThat(sent).isLessThanOrEqualTo((int) memory.requests().firstBytes());
    assertThat(memory.calls().held()).as("only its first window").isLessThan(100_000);
    pass(600);
    other.release();
    channel.runPendingTasks();
    send("A".repeat(length - sent));
    assertThat(served).isCompletedWithValueMatching(got -> got.body().length == length);
    assertThat(memory.calls().held()).isEqualTo(length);
  }

  @Test
  void aBodyThatIsOnlyAnnouncedClaimsNothing() {
    begin(BODY_BYTES, Uploads.WINDOW_BYTES);
    assertThat(budget.held()).isZero();
    send("A");
    assertThat(budget.held()).isEqualTo(BODY_BYTES);
  }

  @Test
  void aBodyWithMemoryIsNotRejectedForTheMemoryOfOthers() {
    begin(BODY_BYTES, 70_000);
    var _ = memory.calls().take(CALL_MEMORY);
    send("A".repeat(BODY_BYTES - 70_000));
    memory.calls().giveBack(CALL_MEMORY);
    assertThat(served).isCompletedWithValueMatching(got -> got.body().length == BODY_BYTES);
  }

  /// Such as a large read that waits for memory.
  @Test
  void aClientThatWaitsForItsResponseIsKeptWhileMemoryIsScarce() {
    begin(100, 100);
    var _ = memory.calls().take(CALL_MEMORY);
    pass(600);
    memory.calls().giveBack(CALL_MEMORY);
    assertThat(served).isDone();
    assertThat(channel.isOpen()).isTrue();
  }
}
