package sampo.api.grpc.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http2.DefaultHttp2Connection;
import io.netty.handler.codec.http2.DefaultHttp2ConnectionDecoder;
import io.netty.handler.codec.http2.DefaultHttp2ConnectionEncoder;
import io.netty.handler.codec.http2.DefaultHttp2FrameReader;
import io.netty.handler.codec.http2.DefaultHttp2FrameWriter;
import io.netty.handler.codec.http2.DefaultHttp2LocalFlowController;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2Stream;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import sampo.fairness.Flow;
import sampo.memory.MemoryBudget;
import sampo.memory.RequestMemory;

/// A request fails for its time only through the fault of its client. The flow control runs on
/// Netty's HTTP/2 connection, in virtual time.
final class ArrivalTimeoutTest {

  private static final int BUDGET = 2_000_000;
  private static final int MESSAGE = 600_000;
  private static final int HALF_WINDOW = BodyFlowControl.WINDOW_BYTES / 2;
  private static final int TIMEOUT = 10;
  private static final Flow CLIENT = new Flow("client", null);

  private final MemoryBudget budget = new MemoryBudget(() -> BUDGET);
  private final Http2Connection connection = new DefaultHttp2Connection(true);
  private final EmbeddedChannel channel = new EmbeddedChannel();
  private BodyFlowControl control;
  private int streams;

  private void connect(Duration timeout) {
    connection.local().flowController(new DefaultHttp2LocalFlowController(connection, 0.5f, true));
    var encoder = new DefaultHttp2ConnectionEncoder(connection, new DefaultHttp2FrameWriter());
    var decoder =
        new DefaultHttp2ConnectionDecoder(connection, encoder, new DefaultHttp2FrameReader());
    var handler =
        new GrpcHttp2ConnectionHandler(null, decoder, encoder, new Http2Settings(), null) {};
    control = BodyFlowControl.install(handler, new RequestMemory(budget, 100, timeout), BUDGET);
    channel.freezeTime();
    channel.pipeline().addLast(handler);
  }

  private void connect() {
    connect(Duration.ofSeconds(TIMEOUT));
  }

  @AfterEach
  void close() {
    channel.finishAndReleaseAll();
  }

  /// A call that has announced its message, and has sent enough to claim memory.
  private final class Request implements BodyFlowControl.Call {
    private final Http2Stream stream;
    private int missing = MESSAGE;
    private Status rejection;

    Request() throws Http2Exception {
      stream = connection.remote().createStream(2 * streams++ + 1, false);
      control.begin(this);
      receive(Unpooled.buffer().writeByte(0).writeInt(MESSAGE));
      send(HALF_WINDOW);
    }

    void send(int bytes) throws Http2Exception {
      for (int left = bytes; left > 0; left -= 16_384) {
        receive(Unpooled.wrappedBuffer(new byte[Math.min(left, 16_384)]));
      }
      missing -= bytes;
    }

    private void receive(ByteBuf frame) throws Http2Exception {
      control.receiveFlowControlledFrame(stream, frame, 0, false);
      control.consumeBytes(stream, frame.readableBytes());
    }

    @Override
    public void refuse(Status status) {
      rejection = status;
    }

    @Override
    public Flow flow() {
      return CLIENT;
    }
  }

  private MemoryBudget.Claim anotherClientClaimsAll() {
    return budget.claim(BUDGET, new Flow("other", null), () -> {});
  }

  /// Runs the timers first, as an event loop does whose tasks were added after they were due.
  private void pass(int seconds) {
    for (int i = 0; i < seconds; i++) {
      channel.advanceTimeBy(1, TimeUnit.SECONDS);
      channel.runScheduledPendingTasks();
      channel.runPendingTasks();
    }
  }

  private void trickle(Request request, int seconds) throws Http2Exception {
    for (int i = 0; i < seconds; i++) {
      request.send(1);
      pass(1);
    }
  }

  @Test
  void aTimerBetweenTheGrantAndTheWindowUpdateDoesNotRejectTheRequest() throws Exception {
    connect(Duration.ofNanos(1));
    var other = anotherClientClaimsAll();
    var request = new Request();
    pass(100);
    other.release();
    anotherClientClaimsAll();
    pass(1);
    assertThat(request.rejection).isNull();
    request.send(request.missing);
    pass(100);
    assertThat(request.rejection).isNull();
  }

  @Test
  void theTimeBeginsAgainAfterAWaitForMemory() throws Exception {
    connect();
    var other = anotherClientClaimsAll();
    var request = new Request();
    pass(100);
    other.release();
    channel.runPendingTasks();
    pass(TIMEOUT - 1);
    assertThat(request.rejection).isNull();
    pass(1);
    assertThat(request.rejection.getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
    assertThat(request.rejection.getDescription())
        .isEqualTo(
            "sampo: the request of %d bytes did not arrive in time, %d are missing",
            MESSAGE, request.missing);
    assertThat(budget.held()).isZero();
  }

  @Test
  void aPauseOfTheMemberDoesNotCount() throws Exception {
    connect();
    var request = new Request();
    anotherClientClaimsAll();
    channel.advanceTimeBy(1, TimeUnit.HOURS);
    pass(1);
    assertThat(request.rejection).isNull();
  }

  @Test
  void aSlowClientHasAnyTimeUntilAnotherNeedsItsMemory() throws Exception {
    connect();
    var request = new Request();
    trickle(request, 10 * TIMEOUT);
    assertThat(request.rejection).isNull();
    var other = anotherClientClaimsAll();
    trickle(request, 1);
    assertThat(request.rejection).isNotNull();
    assertThat(other.isGranted()).isTrue();
  }

  @Test
  void aSlowClientKeepsAnotherWaitingForAtMostTheTimeout() throws Exception {
    connect();
    var request = new Request();
    var other = anotherClientClaimsAll();
    trickle(request, TIMEOUT - 1);
    assertThat(request.rejection).isNull();
    trickle(request, 1);
    assertThat(other.isGranted()).isTrue();
  }

  @Test
  void aClientThatSendsNothingKeepsAnotherWaitingForFiveSeconds() throws Exception {
    connect();
    var request = new Request();
    var other = anotherClientClaimsAll();
    pass(4);
    assertThat(request.rejection).isNull();
    pass(1);
    assertThat(other.isGranted()).isTrue();
  }

  /// The second request is beyond the share of the connection, so no other client waits.
  @Test
  void theRequestsOfASlowConnectionDoNotEndEachOther() throws Exception {
    connect();
    var first = new Request();
    var second = new Request();
    assertThat(budget.waiting()).isOne();
    trickle(first, 10 * TIMEOUT);
    assertThat(first.rejection).isNull();
    assertThat(second.rejection).isNull();
  }
}
