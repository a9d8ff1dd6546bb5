package sampo.api.grpc.port;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.util.ReferenceCountUtil;
import java.nio.channels.ClosedChannelException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Sends the acknowledgement of a PING together with the next response, at the latest after
/// [#MAX_DELAY_MILLIS].
///
/// Go's client estimates its bandwidth by a PING after almost every response. Acknowledgements of
/// their own would cost a third of all system calls for small requests. The acknowledgement follows
/// the response, because the client would answer the response with the next PING otherwise.
final class PingAcks extends ChannelOutboundHandlerAdapter {

  /// Short beside the timeouts of clients that test by a PING whether a connection is alive.
  static final long MAX_DELAY_MILLIS = 20;

  /// The length, the type and the flags of the frame (RFC 9113, section 6.7).
  private static final long ACK_HEAD = 0x00_00_08_06_01L;

  private static final int ACK_BYTES = 17;

  private record Ack(ByteBuf frame, ChannelPromise written) {}

  private @Nullable Ack held;
  private boolean hasWritten;
  private boolean timerRuns;

  @Override
  public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
    if (message instanceof ByteBuf frame && isAck(frame)) {
      hasWritten |= held != null;
      release(context);
      held = new Ack(frame, promise);
      startTimer(context);
    } else {
      hasWritten = true;
      context.write(message, promise);
    }
  }

  private static boolean isAck(ByteBuf frame) {
    return frame.readableBytes() == ACK_BYTES
        && frame.getUnsignedInt(frame.readerIndex()) == ACK_HEAD >> Byte.SIZE
        && frame.getByte(frame.readerIndex() + Integer.BYTES) == (byte) ACK_HEAD;
  }

  private void startTimer(ChannelHandlerContext context) {
    if (!timerRuns) {
      timerRuns = true;
      context
          .executor()
          .schedule(() -> onTimeout(context), MAX_DELAY_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  private void onTimeout(ChannelHandlerContext context) {
    timerRuns = false;
    if (held != null) {
      release(context);
      context.flush();
    }
  }

  @Override
  public void flush(ChannelHandlerContext context) {
    if (hasWritten) {
      hasWritten = false;
      release(context);
    }
    context.flush();
  }

  private void release(ChannelHandlerContext context) {
    var ack = held;
    held = null;
    if (ack != null) {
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
