package sampo.api.http;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.util.ReferenceCountUtil;
import sampo.api.ConnectionLimit;
import sampo.api.LingeringClose;

/// Ends an HTTP/1.1 connection above the [ConnectionLimit] at its first request that is not
/// essential.
public final class ReservedRequests extends ChannelInboundHandlerAdapter {

  private final ConnectionLimit limit;
  private final ChannelHandlerContext codec;
  private boolean isRejected;

  private ReservedRequests(ConnectionLimit limit, ChannelHandlerContext codec) {
    this.limit = limit;
    this.codec = codec;
  }

  /// Puts itself behind the codec of a new connection, if that is above the limit.
  public static void install(Channel channel, ConnectionLimit limit) {
    if (limit.admit(channel) == ConnectionLimit.Admission.RESERVED) {
      var codec = channel.pipeline().context(HttpServerCodec.class);
      channel.pipeline().addAfter(codec.name(), null, new ReservedRequests(limit, codec));
    }
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (!isRejected
        && message instanceof HttpRequest head
        && !limit.allows(context.channel(), head.uri())) {
      isRejected = true;
      codec.writeAndFlush(limit.httpRefusal()).addListener(new LingeringClose());
    }
    if (isRejected) {
      ReferenceCountUtil.release(message);
    } else {
      context.fireChannelRead(message);
    }
  }
}
