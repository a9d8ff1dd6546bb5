package sampo.api.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import sampo.api.EmbeddedTime;
import sampo.fairness.Flow;
import sampo.fixture.ManualTime;
import sampo.memory.ClientMemory;
import sampo.memory.MemoryBudget;
import sampo.memory.RequestMemory;
import sampo.memory.Uploads;

/// The stalled bodies of one client do not keep others waiting, in virtual time.
final class StalledBodiesTest {

  private static final int BODY_BYTES = 2_000_000;
  private static final int TIMEOUT_SECONDS = 10;

  private final MemoryBudget budget = new MemoryBudget(() -> 16 << 20);
  private final ClientMemory memory =
      new ClientMemory(
          () -> 256 << 20, 0, new RequestMemory(budget, 16 << 20, Duration.ofSeconds(10)));
  private final ManualTime time = new ManualTime();
  private final List<EmbeddedChannel> channels = new ArrayList<>();
  private final HttpConnections connections =
      new HttpConnections(
          new HttpConnections.Site(
              Endpoint.now(_ -> Response.text("")), StreamEndpoint.NONE, AccessRules.OPEN),
          HttpLimits.of(1 << 20),
          memory,
          new EmbeddedTime(time));

  @AfterEach
  void allMemoryIsReturned() {
    for (var channel : channels) {
      if (channel.isOpen()) {
        channel.pipeline().firstContext().close();
      }
      channel.finishAndReleaseAll();
    }
    assertThat(budget.held() + budget.waiting() + memory.requests().firstBytes()).isZero();
    assertThat(budget.isScarce()).isFalse();
  }

  private EmbeddedChannel post(String host, int sentBytes) {
    var address = new InetSocketAddress(host, channels.size());
    var channel =
        new EmbeddedChannel() {
          @Override
          protected SocketAddress remoteAddress0() {
            return address;
          }
        };
    channels.add(channel);
    connections.accept(channel.pipeline());
    var head = "POST / HTTP/1.1\r\nHost: localhost\r\nContent-Length: " + BODY_BYTES + "\r\n\r\n";
    channel.writeInbound(Unpooled.copiedBuffer(head + "A".repeat(sentBytes), US_ASCII));
    return channel;
  }

  private void stall() {
    for (int i = 0; i < 200; i++) {
      post("10.0.0.1", Uploads.WINDOW_BYTES + 1);
    }
  }

  private void passSecond() {
    time.advance(Duration.ofSeconds(1));
    // A task of one connection may give another one a task.
    for (int round = 0; round < 3; round++) {
      channels.forEach(EmbeddedChannel::runPendingTasks);
    }
  }

  @Test
  void anotherClientIsServedAtOnce() {
    stall();
    for (int second = 0; second < 3 * TIMEOUT_SECONDS; second += 5) {
      assertThat(post("10.0.0.2", BODY_BYTES).outboundMessages()).isNotEmpty();
      IntStream.range(0, 5).forEach(_ -> passSecond());
    }
  }

  @Test
  void aProgramAtTheSameAddressWaitsForOneTimeout() {
    stall();
    var other = post("10.0.0.1", BODY_BYTES);
    IntStream.range(0, TIMEOUT_SECONDS + 2).forEach(_ -> passSecond());
    assertThat(other.outboundMessages()).isNotEmpty();
  }

  @Test
  void slowBodiesYieldTheShareOfTheirAddress() {
    IntStream.range(0, 4).forEach(_ -> post("10.0.0.1", Uploads.WINDOW_BYTES + 1));
    var other = post("10.0.0.1", BODY_BYTES);
    assertThat(other.outboundMessages()).isEmpty();
    IntStream.range(0, 3).forEach(_ -> passSecond());
    assertThat(other.outboundMessages()).isNotEmpty();
  }

  /// Each connection of gRPC has its own share.
  @Test
  void anotherAddressGetsTheNextTurnBesideManyConnectionsOfGrpc() {
    var claims =
        IntStream.range(0, 200)
            .mapToObj(port -> new Flow("", new InetSocketAddress("10.0.0.1", port)))
            .map(flow -> budget.claim(BODY_BYTES, flow, () -> {}))
            .toList();
    var other = post("10.0.0.2", BODY_BYTES);
    claims.subList(0, 2).forEach(MemoryBudget.Claim::release);
    passSecond();
    assertThat(other.outboundMessages()).isNotEmpty();
    claims.forEach(MemoryBudget.Claim::release);
  }
}
