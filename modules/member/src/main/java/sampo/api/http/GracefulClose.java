package sampo.api.http;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;

/// Delays a close of the connection that comes from outside of HTTP until the current response has
/// been sent. Streams are ended by their services.
///
/// gRPC's server needs this: when it shuts down, it closes all connections of its port, including
/// those that speak HTTP/1.1. This handler is the last in the pipeline, so that it sees such a
/// close first.
final class GracefulClose extends ChannelOutboundHandlerAdapter {

  private final HttpConnection connection;

  GracefulClose(HttpConnection connection) {
    this.connection = connection;
  }

  @Override
  public void close(ChannelHandlerContext context, ChannelPromise promise) {
    connection.closeAfterResponse();
    if (connection.isAnswering() || isStreaming(context) || isReading(context)) {
      context.channel().closeFuture().addListener(_ -> promise.trySuccess());
    } else {
      // The flush lets responses that are still being written reach the client.
      context.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(_ -> context.close(promise));
    }
  }

  private boolean isReading(ChannelHandlerContext context) {
    var requests = context.pipeline().get(HttpTimeouts.class);
    return !connection.isClosing()
        && !connection.isSkipping()
        && requests != null
        && requests.isReading();
  }

  private boolean isStreaming(ChannelHandlerContext context) {
    var socket = context.pipeline().get(WebSocketConnection.class);
    return socket == null ? connection.isStreaming() : !socket.hasEnded();
  }
}
