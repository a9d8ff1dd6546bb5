package sampo.api.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.FileRegion;
import io.netty.util.ReferenceCountUtil;

/// Drops writes that are not bytes. gRPC's server writes its own command objects to all connections
/// of its port, including those that speak HTTP/1.1: for example to close a connection whose HTTP/2
/// handshake takes too long.
final class GrpcWriteFilter extends ChannelOutboundHandlerAdapter {

  @Override
  public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
    switch (message) {
      case ByteBuf bytes -> context.write(bytes, promise);
      case FileRegion bytes -> context.write(bytes, promise);
      default -> {
        ReferenceCountUtil.release(message);
        promise.trySuccess();
      }
    }
  }
}
