package sampo.api.grpc.port;

import io.grpc.Attributes;
import io.grpc.netty.InternalProtocolNegotiationEvent;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.ssl.SslHandler;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import sampo.api.ConnectionLimit;
import sampo.api.http.ReservedRequests;
import sampo.util.time.Time;

/// Distinguishes HTTP/2 from HTTP/1 by the first bytes of a connection: the preface of HTTP/2
/// begins with `PRI`, and every HTTP/1 method with a letter. Other protocols are refused.
final class ProtocolSniffer extends FirstBytesDecoder {

  private static final byte[] HTTP2 = "PRI".getBytes(StandardCharsets.US_ASCII);

  private final ChannelHandler http2;
  private final Function<Channel, Attributes> setUp;
  private final @Nullable Consumer<ChannelPipeline> http1;
  private final ConnectionLimit connections;
  private final String protocols;

  /// @param http2 the handler for connections that speak HTTP/2
  /// @param setUp prepares such a connection, and returns the attributes of its calls
  /// @param http1 adds the handlers for HTTP/1 to a pipeline; null to refuse HTTP/1
  /// @param timeout for the first bytes
  /// @param connections decides whether a connection is served
  /// @param protocols the protocols that this port serves, for the error text
  ProtocolSniffer(
      ChannelHandler http2,
      Function<Channel, Attributes> setUp,
      @Nullable Consumer<ChannelPipeline> http1,
      Time time,
      Duration timeout,
      ConnectionLimit connections,
      String protocols) {
    super(time, timeout, connections);
    this.connections = connections;
    this.http2 = http2;
    this.setUp = setUp;
    this.http1 = http1;
    this.protocols = protocols;
  }

  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
    int length = Math.min(in.readableBytes(), HTTP2.length);
    int matching = 0;
    while (matching < length && in.getByte(in.readerIndex() + matching) == HTTP2[matching]) {
      matching++;
    }
    if (isRefused(context) && (matching == HTTP2.length || matching < length)) {
      in.skipBytes(in.readableBytes());
      var refusal = matching == HTTP2.length ? http2Refusal(context) : connections.httpRefusal();
      context.writeAndFlush(refusal).addListener(ChannelFutureListener.CLOSE);
    } else if (matching == HTTP2.length) {
      becomeHttp2(context);
    } else if (matching < length) {
      removeGrpcHandlers(context.pipeline());
      if (http1 != null && isLetter(in.getByte(in.readerIndex()))) {
        http1.accept(context.pipeline());
        ReservedRequests.install(context.channel(), connections);
        context.pipeline().remove(this);
      } else {
        refuse(context, in, protocols);
      }
    }
  }

  /// An empty SETTINGS frame, which every server sends first, and GOAWAY with the reason. Within
  /// TLS it is nothing, so that clients count the connection as failed, and go to another member.
  private ByteBuf http2Refusal(ChannelHandlerContext context) {
    if (context.pipeline().get(SslHandler.class) != null) {
      return Unpooled.EMPTY_BUFFER;
    }
    byte[] reason = connections.reason().getBytes(StandardCharsets.US_ASCII);
    var frames = Unpooled.buffer();
    Http2CodecUtil.writeFrameHeader(frames, 0, Http2FrameTypes.SETTINGS, new Http2Flags(), 0);
    int length = Integer.BYTES + Integer.BYTES + reason.length;
    Http2CodecUtil.writeFrameHeader(frames, length, Http2FrameTypes.GO_AWAY, new Http2Flags(), 0);
    frames.writeInt(0);
    frames.writeInt((int) Http2Error.ENHANCE_YOUR_CALM.code());
    return frames.writeBytes(reason);
  }

  private void becomeHttp2(ChannelHandlerContext context) {
    var negotiation = negotiation();
    var attributes =
        InternalProtocolNegotiationEvent.getAttributes(negotiation).toBuilder()
            .setAll(setUp.apply(context.channel()))
            .build();
    context.pipeline().addAfter(context.name(), null, http2);
    context.pipeline().addAfter(context.name(), null, new ControlFrameLimit(time()));
    context.pipeline().addAfter(context.name(), null, new PingAcks());
    context.pipeline().addAfter(context.name(), null, new CloseAfterClient(time()));
    context.fireUserEventTriggered(
        InternalProtocolNegotiationEvent.withAttributes(negotiation, attributes));
    context.pipeline().remove(this);
  }

  /// gRPC has added its handlers behind this one. They understand nothing but HTTP/2.
  private void removeGrpcHandlers(ChannelPipeline pipeline) {
    while (pipeline.last() != this) {
      pipeline.removeLast();
    }
  }

  private static boolean isLetter(byte first) {
    return (first >= 'A' && first <= 'Z') || (first >= 'a' && first <= 'z');
  }
}
