package sampo.peerport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import java.util.function.BooleanSupplier;

/// Recognizes the connection for bulk messages. Keeps it silent unless the other process takes
/// them, and reports its end.
///
/// Remoting opens that connection to every process, and sends its own handshake and farewell on it.
/// An application or a release up to 0.3.0 would log a warning for each. The other connections
/// carry these too, so this handler drops them. It drops no other message, and leaves the pipeline
/// once it has nothing to do.
final class BulkGate extends ChannelOutboundHandlerAdapter {

  /// The preamble of that connection: the magic number of remoting, and the number of the stream.
  private static final ByteBuf PREAMBLE =
      Unpooled.wrappedBuffer(new byte[] {'A', 'K', 'K', 'A', 3});

  private final BooleanSupplier takesBulk;
  private final Runnable onLost;
  private boolean hasBegun;

  /// @param takesBulk whether the other process has announced that
  /// @param onLost runs when the connection ends, if it is the one for bulk messages and was in use
  BulkGate(BooleanSupplier takesBulk, Runnable onLost) {
    this.onLost = onLost;
    this.takesBulk = takesBulk;
  }

  /// Remoting writes the preamble and each frame as a whole.
  @Override
  public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
    var bytes = (ByteBuf) message;
    int frames = bytes.readerIndex() + (hasBegun ? 0 : FrameCheck.PREAMBLE_BYTES);
    boolean isBulk =
        hasBegun
            || ByteBufUtil.equals(bytes, bytes.readerIndex(), PREAMBLE, 0, PREAMBLE.capacity());
    hasBegun = true;
    if (isBulk && !takesBulk.getAsBoolean() && FrameCheck.areOfRemoting(bytes, frames)) {
      var _ = context.write(bytes.writerIndex(frames), promise);
    } else {
      if (isBulk) {
        var _ = context.channel().closeFuture().addListener(_ -> onLost.run());
      }
      var _ = context.write(bytes, promise);
      context.pipeline().remove(this);
    }
  }
}
