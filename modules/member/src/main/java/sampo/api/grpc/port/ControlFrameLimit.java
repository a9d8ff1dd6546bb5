package sampo.api.grpc.port;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.util.ReferenceCountUtil;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import sampo.util.time.Time;

/// Ends an HTTP/2 connection that sends too many frames besides its requests. They cost a client
/// almost nothing, and the member's event loop up to a millisecond each.
///
/// All frames of a connection pass this handler before gRPC sees them. Each takes its price from a
/// budget, which time refills. Headers and the bytes of requests are free, because other limits
/// apply to them. A connection without budget ends with ENHANCE_YOUR_CALM. gRPC itself bounds the
/// rate of cancelled calls, and the size of headers.
///
/// One budget covers all frames that carry no request, because a limit for each known attack would
/// miss the frame types that nobody has abused yet.
final class ControlFrameLimit extends ChannelInboundHandlerAdapter {

  /// The budget of a new connection. A client that reads 100 MB/s through the smallest window of
  /// HTTP/2 needs a tenth of it each second.
  static final int BUDGET = 100_000;

  /// How much of the budget returns in a second.
  static final int REFILL = 20_000;

  /// The price of a SETTINGS frame, which may change the windows of all calls of the connection.
  /// Clients send a handful of them.
  static final int SETTINGS_PRICE = 200;

  /// The price of a DATA frame that does not even hold the header of a gRPC message.
  static final int TINY_DATA_PRICE = 20;

  private static final long NANOS_PER_UNIT = TimeUnit.SECONDS.toNanos(1) / REFILL;

  /// The length, the type and the flags of a frame (RFC 9113, section 4.1).
  private static final int HEAD_BYTES = 5;

  private static final int STREAM_ID_BYTES = 4;
  private static final int PREFACE_BYTES = 24;
  private static final int GRPC_HEADER_BYTES = 5;

  private static final int DATA = 0;
  private static final int HEADERS = 1;
  private static final int SETTINGS = 4;
  private static final int END_STREAM = 1;

  private static final Duration CLOSE_DELAY = Duration.ofSeconds(1);

  private final Time time;
  private long filledAt;
  private long budget = BUDGET;
  private long toSkip = PREFACE_BYTES;
  private long head;
  private int headBytes;
  private boolean ended;

  ControlFrameLimit(Time time) {
    this.time = time;
    this.filledAt = time.nanoTime();
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (!ended && message instanceof ByteBuf bytes) {
      countFrames(bytes);
      if (ended) {
        endConnection(context);
      }
    }
    if (ended) {
      ReferenceCountUtil.release(message);
    } else {
      context.fireChannelRead(message);
    }
  }

  private void countFrames(ByteBuf bytes) {
    int at = bytes.readerIndex();
    int end = bytes.writerIndex();
    while (at < end && !ended) {
      if (toSkip > 0) {
        int skipped = (int) Math.min(toSkip, end - at);
        toSkip -= skipped;
        at += skipped;
      } else {
        head = head << Byte.SIZE | bytes.getUnsignedByte(at++);
        if (++headBytes == HEAD_BYTES) {
          countFrame();
        }
      }
    }
  }

  private void countFrame() {
    int flags = (int) head & 0xff;
    int type = (int) (head >> 8) & 0xff;
    int length = (int) (head >> 16) & 0xffffff;
    head = 0;
    headBytes = 0;
    toSkip = (long) STREAM_ID_BYTES + length;
    int price = price(type, flags, length);
    if (price > 0) {
      spend(price);
    }
  }

  private static int price(int type, int flags, int length) {
    return switch (type) {
      case DATA -> length < GRPC_HEADER_BYTES && (flags & END_STREAM) == 0 ? TINY_DATA_PRICE : 0;
      case HEADERS -> 0;
      case SETTINGS -> SETTINGS_PRICE;
      default -> 1;
    };
  }

  private void spend(int price) {
    budget -= price;
    if (budget < 0) {
      long refill = (time.nanoTime() - filledAt) / NANOS_PER_UNIT;
      budget = Math.min(BUDGET, budget + refill);
      filledAt += refill * NANOS_PER_UNIT;
      ended = budget < 0;
    }
  }

  /// gRPC's handler answers the exception with GOAWAY and closes the connection once the client has
  /// read that. A client that reads nothing does not get more time.
  private void endConnection(ChannelHandlerContext context) {
    context.fireExceptionCaught(
        Http2Exception.connectionError(
            Http2Error.ENHANCE_YOUR_CALM, "too many HTTP/2 frames that carry no request"));
    var _ = time.schedule(CLOSE_DELAY, context.executor(), context::close);
  }
}
