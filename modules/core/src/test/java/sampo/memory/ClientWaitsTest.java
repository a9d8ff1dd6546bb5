package sampo.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import sampo.api.EmbeddedTime;
import sampo.fixture.ManualTime;

final class ClientWaitsTest {

  private static final Duration CHECKS = Duration.ofSeconds(20);

  private long limit = Long.MAX_VALUE;
  private final ManualTime time = new ManualTime();
  private final MemoryBudget requests =
      new MemoryBudget(() -> 0, () -> 0, () -> {}, time::nanoTime);
  private final ClientMemory memory =
      new ClientMemory(() -> limit, 0, new RequestMemory(requests, 0, Duration.ZERO));
  private final EmbeddedChannel connection =
      new EmbeddedChannel(new ChannelInboundHandlerAdapter());
  private final ClientWaits waits = new ClientWaits(connection, memory, new EmbeddedTime(time));

  private boolean isOpenAfter(Duration duration) {
    time.advance(duration);
    return connection.isOpen();
  }

  @Test
  void aConnectionEndsWhoseClientDoesNotTakeAnAnswer() {
    waits.begin(1, false);
    assertThat(isOpenAfter(ClientWaits.TIMEOUT)).isTrue();
    assertThat(isOpenAfter(CHECKS)).isFalse();
  }

  @Test
  void aWaitStaysWhenThoseAroundItEnd() {
    var before = waits.begin(1, false);
    waits.begin(1, false);
    var after = waits.begin(1, false);
    before.end();
    after.end();
    assertThat(isOpenAfter(ClientWaits.TIMEOUT.plus(CHECKS))).isFalse();
  }

  @Test
  void aConnectionWithoutClientWaitsStaysOpen() {
    var one = waits.begin(1, false);
    var two = waits.begin(1, false);
    var three = waits.begin(1, false);
    two.end();
    one.end();
    three.end();
    assertThat(isOpenAfter(ClientWaits.TIMEOUT.multipliedBy(3))).isTrue();
  }

  private void send(int bytes) {
    connection.writeOutbound(Unpooled.wrappedBuffer(new byte[bytes]));
  }

  /// The responses share the connection, so that none ends before the last bytes.
  @Test
  void aClientThatReadsSlowlyKeepsItsConnectionWhileMemoryIsScarce() {
    limit = 100_000_000;
    memory.calls().take(70_000_000);
    for (int i = 0; i < 120; i++) {
      waits.begin(100_000, false);
    }
    for (int second = 0; second < 600; second++) {
      send(20_000);
      assertThat(isOpenAfter(Duration.ofSeconds(1))).isTrue();
    }
    assertThat(isOpenAfter(CHECKS)).isFalse();
  }

  @Test
  void aRequestMayWaitForTheUploadsBeforeIt() {
    waits.begin(0, false);
    for (int second = 0; second < 600; second++) {
      connection.writeInbound(Unpooled.wrappedBuffer(new byte[1000]));
      assertThat(isOpenAfter(Duration.ofSeconds(1))).isTrue();
    }
  }

  @Test
  void pingsAreNoProgress() {
    waits.begin(1_000_000, false);
    for (int second = 0; second < 80 && connection.isOpen(); second++) {
      send(17);
      var _ = isOpenAfter(Duration.ofSeconds(1));
    }
    assertThat(connection.isOpen()).isFalse();
  }

  @Test
  void aResponseThatIsNeverReadEndsABusyConnectionToo() {
    waits.begin(1, false);
    for (int i = 0; i <= Uploads.STEPS + 1 && connection.isOpen(); i++) {
      send(1000);
      var _ = isOpenAfter(ClientWaits.TIMEOUT.dividedBy(2));
      assertThat(connection.isOpen()).isTrue();
    }
    for (int i = 0; i <= Uploads.STEPS && connection.isOpen(); i++) {
      send(1000);
      var _ = isOpenAfter(ClientWaits.TIMEOUT.dividedBy(2));
    }
    assertThat(connection.isOpen()).isFalse();
  }

  @Test
  void aClientHasLessTimeWhenMemoryIsScarce() {
    limit = 0;
    waits.begin(1, false);
    assertThat(isOpenAfter(ClientWaits.TIMEOUT.dividedBy(ClientWaits.HURRY))).isTrue();
    assertThat(isOpenAfter(CHECKS)).isFalse();
  }

  /// Looks for stalled connections once a second, while the client has much left to read.
  private boolean isOpenWhileMemoryIsLow(long taken, boolean reads) {
    memory.calls().take(taken);
    limit = 4_000_000;
    waits.begin(1_000_000, false);
    for (int second = 1; second <= 2 * ClientMemory.STALL.toSeconds(); second++) {
      if (reads && connection.isOpen()) {
        send(20_000);
      }
      time.advance(Duration.ofSeconds(1));
      memory.relieve();
      connection.runPendingTasks();
    }
    return connection.isOpen();
  }

  @Test
  void aClientThatReadsKeepsItsConnectionHoweverMuchItHolds() {
    assertThat(isOpenWhileMemoryIsLow(3_000_000, true)).isTrue();
  }

  @Test
  void aClientThatHoldsMuchAndReadsNothingLosesItsConnection() {
    assertThat(isOpenWhileMemoryIsLow(3_000_000, false)).isFalse();
  }

  @Test
  void memoryFarAboveTheLimitIsFreedEvenFromAClientThatReads() {
    assertThat(isOpenWhileMemoryIsLow(4_000_000, true)).isFalse();
  }

  @Test
  void rejectionsThatAreStillOnTheirWayDoNotKeepOtherClientsOut() {
    limit = 4_000_000;
    while (memory.beginCall(false)) {}
    assertThat(memory.beginCall(false)).isFalse();
    memory.countRejected(100);
    assertThat(memory.beginCall(false)).isTrue();
  }

  /// A client that reads its events slowly is told of them later, as by etcd.
  @Test
  void aStreamMayBeSlowUnlessMemoryIsScarce() {
    waits.begin(1, true);
    assertThat(isOpenAfter(ClientWaits.TIMEOUT.multipliedBy(10))).isTrue();
    limit = 0;
    assertThat(isOpenAfter(CHECKS)).isFalse();
  }
}
