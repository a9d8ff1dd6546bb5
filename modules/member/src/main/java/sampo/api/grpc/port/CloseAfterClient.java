package sampo.api.grpc.port;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.util.ReferenceCountUtil;
import sampo.api.LingeringClose;
import sampo.util.time.Time;

/// Closes a connection only after its client has, or after half a second.
///
/// A client of HTTP/2 sends frames for the data that it receives. If the server closed with such a
/// frame unread, TCP would reset the connection and drop the end of the last response, which is
/// still on its way. [LingeringClose] does the same after a response of HTTP/1.1, but waits until
/// the response is sent, which a client that does not read would delay for ever.
///
/// 1. gRPC closes the connection, after its last response if there is time for it.
/// 2. This handler closes the sending side only. What still arrives is dropped.
/// 3. The client closes its side, and the connection ends.
final class CloseAfterClient extends ChannelDuplexHandler {

  private final Time time;
  private boolean isClosing;

  CloseAfterClient(Time time) {
    this.time = time;
  }

  @Override
  public void close(ChannelHandlerContext context, ChannelPromise promise) {
    if (!context.channel().isActive()) {
      context.close(promise);
      return;
    }
    context.channel().closeFuture().addListener(_ -> promise.trySuccess());
    if (isClosing) {
      // gRPC closes again when a later write fails, which must not drop what is still on its way.
      return;
    }
    isClosing = true;
    context
        .writeAndFlush(Unpooled.EMPTY_BUFFER)
        .addListener(_ -> LingeringClose.closeOutput(context.channel()));
    context.channel().config().setAutoRead(true);
    var _ = time.schedule(LingeringClose.LINGER, context.executor(), context::close);
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (isClosing) {
      ReferenceCountUtil.release(message);
    } else {
      context.fireChannelRead(message);
    }
  }
}
