package sampo.api.grpc.port;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.util.ReferenceCountUtil;
import java.nio.channels.ClosedChannelException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Sends the acknowledgement of a PING together with a response, so that it needs no system call
/// and no TLS record of its own. It follows the response, because Go's client would answer the
/// response with the next PING otherwise.
///
/// That client probes its bandwidth by a PING after each response, unless one is unacknowledged. It
/// enlarges its window only if two thirds of it, 42 KiB at first, arrive before the
/// acknowledgement. So a probe tells nothing while responses are few and small, and its
/// acknowledgement waits for [#PROBE_BYTES]. That also saves the PINGs in between.
final class PingAcks extends ChannelOutboundHandlerAdapter {

  /// Short beside the timeouts of clients that test by a PING whether a connection is alive.
  static final long MAX_DELAY_MILLIS = 20;

  /// The payload of a bandwidth probe of grpc-go. Its keepalive has another one, and no timeout
  /// depends on a probe.
  static final long PROBE = 0x02_04_10_10_09_0e_07_07L;

  static final long MAX_PROBE_DELAY_MILLIS = 2000;

  /// The bytes between two acknowledgements from which on that of a probe is sent like any other.
  static final int PROBE_BYTES = 16 << 10;

  /// The first probes of a connection do not wait. The client takes their mean for the round trip,
  /// so a late one would keep its window small for long. It forgets a later one within two probes.
  static final int PROMPT_PROBES = 10;

  /// The length, the type and the flags of the frame (RFC 9113, section 6.7).
  private static final long ACK_HEAD = 0x00_00_08_06_01L;

  private static final int ACK_BYTES = 17;

  private record Ack(ByteBuf frame, ChannelPromise written, boolean isOfProbe) {}

  private @Nullable Ack held;
  private boolean hasWritten;
  private long bytesSinceAck;
  private long probes;
  private boolean timerRuns;
  private boolean probeTimerRuns;

  @Override
  public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
    if (message instanceof ByteBuf frame && isAck(frame)) {
      hasWritten |= held != null;
      release(context);
      boolean isOfProbe = frame.getLong(frame.writerIndex() - Long.BYTES) == PROBE;
      probes += isOfProbe ? 1 : 0;
      held = new Ack(frame, promise, isOfProbe);
      startTimer(context);
    } else {
      hasWritten = true;
      bytesSinceAck += message instanceof ByteBuf frame ? frame.readableBytes() : 0;
      context.write(message, promise);
    }
  }

  private boolean awaitsMoreBytes() {
    return held != null && held.isOfProbe && probes > PROMPT_PROBES && bytesSinceAck < PROBE_BYTES;
  }

  private static boolean isAck(ByteBuf frame) {
    return frame.readableBytes() == ACK_BYTES
        && frame.getUnsignedInt(frame.readerIndex()) == ACK_HEAD >> Byte.SIZE
        && frame.getByte(frame.readerIndex() + Integer.BYTES) == (byte) ACK_HEAD;
  }

  /// A timer outlives the acknowledgement that has started it, and may send a later one early.
  private void startTimer(ChannelHandlerContext context) {
    if (awaitsMoreBytes()) {
      if (!probeTimerRuns) {
        probeTimerRuns = true;
        sendAfter(context, MAX_PROBE_DELAY_MILLIS, () -> probeTimerRuns = false);
      }
    } else if (!timerRuns) {
      timerRuns = true;
      sendAfter(context, MAX_DELAY_MILLIS, () -> timerRuns = false);
    }
  }

  private void sendAfter(ChannelHandlerContext context, long millis, Runnable endTimer) {
    Runnable timeout =
        () -> {
          endTimer.run();
          if (held != null) {
            release(context);
            context.flush();
          }
        };
    context.executor().schedule(timeout, millis, TimeUnit.MILLISECONDS);
  }

  @Override
  public void flush(ChannelHandlerContext context) {
    if (hasWritten && !awaitsMoreBytes()) {
      release(context);
    }
    hasWritten = false;
    context.flush();
  }

  private void release(ChannelHandlerContext context) {
    var ack = held;
    held = null;
    if (ack != null) {
      bytesSinceAck = 0;
      context.write(ack.frame, ack.written);
    }
  }

  /// A closing connection acknowledges nothing more.
  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    if (held != null) {
      ReferenceCountUtil.release(held.frame);
      held.written.tryFailure(new ClosedChannelException());
      held = null;
    }
  }
}
