package sampo.api.grpc.port;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http2.Http2Exception;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.Test;
import sampo.api.EmbeddedTime;
import sampo.api.grpc.RawHttp2;
import sampo.fixture.ManualTime;

final class ControlFrameLimitTest {

  private static final int PREFACE_BYTES = 24;
  private static final int PRIORITY = 2;

  private final ManualTime time = new ManualTime();
  private final EmbeddedChannel channel =
      new EmbeddedChannel(new ControlFrameLimit(new EmbeddedTime(time)));

  private void send(int frames, int type, int length) {
    var bytes = Unpooled.buffer(frames * (9 + length));
    for (int i = 0; i < frames; i++) {
      bytes.writeMedium(length).writeByte(type).writeByte(0).writeInt(1).writeZero(length);
    }
    channel.writeInbound(bytes);
  }

  @Test
  void theBudgetCoversAFixedNumberOfFrames() {
    channel.writeInbound(Unpooled.buffer().writeZero(PREFACE_BYTES));
    send(ControlFrameLimit.BUDGET, PRIORITY, 5);
    assertThatThrownBy(() -> send(1, PRIORITY, 5))
        .isInstanceOf(Http2Exception.class)
        .hasMessageContaining("carry no request");
  }

  @Test
  void requestsCostNothing() {
    channel.writeInbound(Unpooled.buffer().writeZero(PREFACE_BYTES));
    send(2 * ControlFrameLimit.BUDGET, RawHttp2.DATA, 5);
    send(2 * ControlFrameLimit.BUDGET, RawHttp2.HEADERS, 0);
    assertThat(channel.isOpen()).isTrue();
  }

  @Test
  void timeRefillsTheBudget() {
    channel.writeInbound(Unpooled.buffer().writeZero(PREFACE_BYTES));
    send(ControlFrameLimit.BUDGET, PRIORITY, 5);
    time.advance(Duration.ofSeconds(1));
    send(ControlFrameLimit.REFILL, PRIORITY, 5);
    assertThatThrownBy(() -> send(1, PRIORITY, 5)).isInstanceOf(Http2Exception.class);
  }

  /// Time passes between any two frames, even if it is too short to refill anything.
  @Test
  void aFasterClientRunsOutOfBudget() {
    channel.writeInbound(Unpooled.buffer().writeZero(PREFACE_BYTES));
    assertThatThrownBy(
            () -> {
              for (int i = 0; i < 2 * ControlFrameLimit.BUDGET; i++) {
                time.advance(Duration.ofSeconds(1).dividedBy(3 * ControlFrameLimit.REFILL));
                send(1, PRIORITY, 5);
              }
            })
        .isInstanceOf(Http2Exception.class);
  }

  /// TCP splits the bytes anywhere.
  @Test
  void framesMayArriveInPieces() {
    int frames = ControlFrameLimit.BUDGET / ControlFrameLimit.SETTINGS_PRICE;
    var bytes = Unpooled.buffer().writeZero(PREFACE_BYTES);
    for (int i = 0; i < frames; i++) {
      bytes.writeMedium(6).writeByte(RawHttp2.SETTINGS).writeByte(0).writeInt(0).writeZero(6);
    }
    var random = new Random(7);
    while (bytes.isReadable()) {
      ByteBuf piece = bytes.readRetainedSlice(Math.min(bytes.readableBytes(), random.nextInt(30)));
      channel.writeInbound(piece);
    }
    assertThatThrownBy(() -> send(1, PRIORITY, 5)).isInstanceOf(Http2Exception.class);
  }

  /// A client that does not read the error is disconnected all the same.
  @Test
  void theConnectionClosesSoonAfterTheError() {
    channel.writeInbound(Unpooled.buffer().writeZero(PREFACE_BYTES));
    assertThatThrownBy(() -> send(ControlFrameLimit.BUDGET + 1, PRIORITY, 5)).isNotNull();
    assertThat(channel.isOpen()).isTrue();
    time.advance(Duration.ofSeconds(1));
    assertThat(channel.isOpen()).isFalse();
  }
}
