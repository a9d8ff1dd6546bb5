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
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2FrameListener;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2Stream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import sampo.api.EmbeddedTime;
import sampo.fairness.Flow;
import sampo.fixture.ManualTime;
import sampo.memory.MemoryBudget;
import sampo.memory.RequestMemory;
import sampo.memory.Uploads;

/// A request fails for its time only through the fault of its client. The flow control runs on
/// Netty's HTTP/2 connection, in virtual time.
final class ArrivalTimeoutTest {

  private static final int BUDGET = 2_000_000;
  private static final int MESSAGE = 600_000;
  private static final int HALF_WINDOW = Uploads.WINDOW_BYTES / 2;
  private static final int TIMEOUT = 10;
  private static final Flow CLIENT = new Flow("client", null);

  /// With this memory for first bytes, every slow request keeps its claim.
  private static final int NO_ROOM_FOR_SLOW = 180_000;

  private static final int ROOM_FOR_SLOW = 100_000_000;

  private final MemoryBudget budget = new MemoryBudget(() -> BUDGET);
  private final Http2Connection connection = new DefaultHttp2Connection(true);
  private final ManualTime time = new ManualTime();
  private final EmbeddedChannel channel = new EmbeddedChannel();
  private RequestMemory memory;
  private BodyFlowControl control;
  private Http2FrameListener frames;
  private int streams;

  private void connect(Duration timeout) {
    connect(timeout, NO_ROOM_FOR_SLOW);
  }

  private void connect(Duration timeout, int firstBytes) {
    connection.local().flowController(new DefaultHttp2LocalFlowController(connection, 0.5f, true));
    var encoder = new DefaultHttp2ConnectionEncoder(connection, new DefaultHttp2FrameWriter());
    var decoder =
        new DefaultHttp2ConnectionDecoder(connection, encoder, new DefaultHttp2FrameReader());
    var handler =
        new GrpcHttp2ConnectionHandler(null, decoder, encoder, new Http2Settings(), null) {};
    decoder.frameListener(new Http2FrameAdapter());
    memory = new RequestMemory(budget, firstBytes, timeout);
    control =
        BodyFlowControl.install(
            handler, channel.eventLoop(), new EmbeddedTime(time), memory, BUDGET);
    frames = decoder.frameListener();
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
  private final class Request implements ArrivingCall {
    private final Http2Stream stream;
    private final Flow flow;
    private int missing;
    private Status rejection;

    Request() throws Http2Exception {
      this(MESSAGE);
    }

    Request(int length) throws Http2Exception {
      this(length, CLIENT);
    }

    Request(int length, Flow flow) throws Http2Exception {
      this.flow = flow;
      missing = length;
      stream = connection.remote().createStream(2 * streams++ + 1, false);
      control.begin(this);
      receive(Unpooled.buffer().writeByte(0).writeInt(length));
      send(HALF_WINDOW);
    }

    void send(int bytes) throws Http2Exception {
      for (int left = bytes; left > 0; left -= 16_384) {
        receive(Unpooled.wrappedBuffer(new byte[Math.min(left, 16_384)]));
      }
      missing -= bytes;
    }

    /// Sends what the window allows, up to a limit.
    void sendAtMost(int bytes) throws Http2Exception {
      send(Math.min(Math.min(bytes, missing), control.windowSize(stream)));
    }

    private void receive(ByteBuf frame) throws Http2Exception {
      control.receiveFlowControlledFrame(stream, frame, 0, false);
      control.consumeBytes(stream, frames.onDataRead(null, stream.id(), frame, 0, false));
    }

    @Override
    public void reject(Status status) {
      rejection = status;
    }

    @Override
    public Flow flow() {
      return flow;
    }
  }

  private MemoryBudget.Claim anotherClientClaimsAll() {
    return budget.claim(BUDGET, new Flow("other", null), () -> {});
  }

  /// Runs the timers first, as an event loop does whose tasks were added after they were due.
  private void pass(int seconds) {
    for (int i = 0; i < seconds; i++) {
      time.advance(Duration.ofSeconds(1));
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
    pass(TIMEOUT);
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
    time.jump(Duration.ofHours(1));
    pass(1);
    assertThat(request.rejection).isNull();
  }

  @Test
  void aClientThatHardlySendsHasAnyTimeUntilAnotherNeedsItsMemory() throws Exception {
    connect();
    var request = new Request();
    trickle(request, 10 * TIMEOUT);
    assertThat(request.rejection).isNull();
    var other = anotherClientClaimsAll();
    trickle(request, TIMEOUT + 1);
    assertThat(request.rejection).isNotNull();
    assertThat(other.isGranted()).isTrue();
  }

  @Test
  void aSlowClientWithoutOtherMemoryKeepsItsClaimThoughAnotherWaits() throws Exception {
    connect();
    var request = new Request();
    var other = anotherClientClaimsAll();
    while (request.missing > 0) {
      request.send(Math.min(2000, request.missing));
      pass(1);
    }
    assertThat(request.rejection).isNull();
    assertThat(other.isGranted()).isFalse();
  }

  @Test
  void aRequestMayPauseWhileItsClientSendsAnother() throws Exception {
    connect();
    var paused = new Request(100_000);
    var sent = new Request();
    anotherClientClaimsAll();
    for (int i = 0; i < 5 * TIMEOUT; i++) {
      sent.send(2000);
      pass(1);
    }
    assertThat(paused.rejection).isNull();
    pass(TIMEOUT + 2);
    assertThat(paused.rejection).isNotNull();
  }

  @Test
  void aRequestThatIsNeverSentEndsOnABusyConnectionToo() throws Exception {
    connect(Duration.ofSeconds(1));
    var paused = new Request(100_000);
    anotherClientClaimsAll();
    for (int i = 0; i < 200; i++) {
      assertThat(paused.rejection).isNull();
      var other = new Request(40_000);
      other.send(other.missing);
      pass(1);
    }
    assertThat(paused.rejection).isNotNull();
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

  /// Each request has a share of its own, as on a connection of its own.
  private List<Request> slowClients(int count, int length) throws Http2Exception {
    var all = new ArrayList<Request>();
    for (int i = 0; i < count; i++) {
      all.add(new Request(length, new Flow("slow" + i, null)));
    }
    return all;
  }

  private void eachSends(List<Request> requests, int bytes) throws Http2Exception {
    for (var request : requests) {
      request.sendAtMost(bytes);
    }
    pass(1);
  }

  /// Together they announce more than five times the budget.
  @Test
  void slowClientsHoldLittleAndLetAFastOnePass() throws Exception {
    connect(Duration.ofSeconds(TIMEOUT), ROOM_FOR_SLOW);
    var slow = slowClients(6, 1_900_000);
    var fast = new Request(1_900_000);
    for (int second = 0; second < 2 * slow.size(); second++) {
      eachSends(slow, 1000);
    }
    // The time stands still, and each step is a round trip.
    for (int trip = 0; trip < 3; trip++) {
      fast.sendAtMost(fast.missing);
    }
    assertThat(fast.missing).isZero();
    assertThat(memory.firstBytes()).isLessThan(slow.size() * 400_000L);
    fast.stream.close();
    for (int second = 0; second < 20_000 && slow.stream().anyMatch(r -> r.missing > 0); second++) {
      eachSends(slow, 4000);
      slow.stream().filter(request -> request.missing == 0).forEach(done -> done.stream.close());
    }
    assertThat(slow).allMatch(request -> request.missing == 0 && request.rejection == null);
    assertThat(budget.held() + budget.waiting() + memory.firstBytes()).isZero();
  }

  /// Their requests are ten times the memory for first bytes.
  @Test
  void slowClientsBeyondTheirMemoryWaitAndNoneIsRejected() throws Exception {
    int firstBytes = 1_200_000;
    connect(Duration.ofSeconds(TIMEOUT), firstBytes);
    var slow = slowClients(8, 1_500_000);
    for (int second = 0; second < 2000 && slow.stream().anyMatch(r -> r.missing > 0); second++) {
      eachSends(slow, 50_000);
      assertThat(memory.firstBytes()).isLessThanOrEqualTo(firstBytes);
      slow.stream().filter(request -> request.missing == 0).forEach(done -> done.stream.close());
    }
    assertThat(slow).allMatch(request -> request.missing == 0 && request.rejection == null);
  }

  @Test
  void aConnectionWhoseRequestHasYieldedGetsNoMoreThanItsShare() throws Exception {
    connect(Duration.ofSeconds(TIMEOUT), ROOM_FOR_SLOW);
    var first = new Request();
    new Request();
    var other = anotherClientClaimsAll();
    trickle(first, 2);
    assertThat(other.isGranted()).isTrue();
    other.release();
    assertThat(budget.held()).isZero();
    first.stream.close();
    assertThat(budget.held()).isEqualTo(MESSAGE);
  }

  @Test
  void aRequestThatHasYieldedEndsWhenItsClientStops() throws Exception {
    connect(Duration.ofSeconds(TIMEOUT), ROOM_FOR_SLOW);
    var request = new Request();
    var other = anotherClientClaimsAll();
    trickle(request, 10 * TIMEOUT);
    assertThat(other.isGranted()).isTrue();
    assertThat(request.rejection).isNull();
    pass(TIMEOUT + 1);
    assertThat(request.rejection).isNotNull();
    assertThat(memory.firstBytes()).isZero();
  }
}
