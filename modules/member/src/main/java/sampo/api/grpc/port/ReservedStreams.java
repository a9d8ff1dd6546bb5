package sampo.api.grpc.port;

import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;
import sampo.api.ConnectionLimit;

/// Ends an HTTP/2 connection above the [ConnectionLimit] at its first request that is not
/// essential. GOAWAY tells the client that nothing has served this request, so it may retry at
/// another member.
final class ReservedStreams extends Http2FrameListenerDecorator {

  private final Http2ConnectionHandler handler;
  private final ConnectionLimit limit;

  /// The highest id of a stream that is served.
  private int lastId;

  private ReservedStreams(Http2ConnectionHandler handler, ConnectionLimit limit) {
    super(handler.decoder().frameListener());
    this.handler = handler;
    this.limit = limit;
  }

  /// Puts itself in front of the listeners of a new connection, if that is above the limit.
  static void install(Http2ConnectionHandler handler, Channel channel, ConnectionLimit limit) {
    if (limit.admit(channel) == ConnectionLimit.Admission.RESERVED) {
      handler.decoder().frameListener(new ReservedStreams(handler, limit));
    }
  }

  @Override
  public void onHeadersRead(
      ChannelHandlerContext context,
      int id,
      Http2Headers headers,
      int dependency,
      short weight,
      boolean exclusive,
      int padding,
      boolean isLast)
      throws Http2Exception {
    if (id <= lastId || limit.allows(context.channel(), headers.path())) {
      lastId = Math.max(id, lastId);
      listener.onHeadersRead(context, id, headers, dependency, weight, exclusive, padding, isLast);
      return;
    }
    // With an error, Netty closes the connection, and would end the renewals in progress.
    var error = lastId == 0 ? Http2Error.ENHANCE_YOUR_CALM : Http2Error.NO_ERROR;
    var reason = ByteBufUtil.writeAscii(context.alloc(), limit.reason());
    var _ = handler.goAway(context, lastId, error.code(), reason, context.newPromise());
    context.flush();
  }
}
