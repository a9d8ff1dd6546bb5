package sampo.api.grpc.port;

import io.grpc.netty.ProtocolNegotiationEvent;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import sampo.api.ConnectionLimit;
import sampo.util.time.Time;

/// The base of the handlers that detect the protocol of a new connection by its first bytes. It
/// closes a connection whose first bytes do not arrive in time.
///
/// gRPC starts its HTTP/2 handler by a negotiation event. This handler keeps the event until the
/// protocol is known; the subclass then passes it on.
abstract class FirstBytesDecoder extends ByteToMessageDecoder {

  private static final String REFUSAL =
      "HTTP/1.1 400 Bad Request\r\n"
          + "Content-Type: text/plain; charset=utf-8\r\n"
          + "Connection: close\r\n\r\n"
          + "400 Bad Request: this port speaks ";

  private final Duration timeout;
  private final Time time;
  private final ConnectionLimit connections;
  private @Nullable ProtocolNegotiationEvent negotiation;
  private Time.@Nullable Timer deadline;

  /// @param timeout for the first bytes
  /// @param connections decides whether a connection is served
  FirstBytesDecoder(Time time, Duration timeout, ConnectionLimit connections) {
    this.timeout = timeout;
    this.time = time;
    this.connections = connections;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    if (connections.admit(context.channel()) == ConnectionLimit.Admission.DROPPED) {
      context.close();
      return;
    }
    deadline = time.schedule(timeout, context.executor(), context::close);
  }

  @Override
  protected void handlerRemoved0(ChannelHandlerContext context) {
    if (deadline != null) {
      deadline.cancel();
    }
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) throws Exception {
    if (event instanceof ProtocolNegotiationEvent begun) {
      negotiation = begun;
    } else {
      super.userEventTriggered(context, event);
    }
  }

  final Time time() {
    return time;
  }

  final ConnectionLimit connections() {
    return connections;
  }

  /// The event that was kept.
  final ProtocolNegotiationEvent negotiation() {
    var begun = negotiation;
    if (begun == null) {
      throw new IllegalStateException("bytes before the negotiation has begun");
    }
    return begun;
  }

  /// Whether this connection is one too many.
  final boolean isRefused(ChannelHandlerContext context) {
    return !connections.admit(context.channel()).isAccepted();
  }

  /// Answers bytes of another protocol with an HTTP/1.1 error and closes the connection.
  ///
  /// @param protocols the protocols that this port serves, for the error text
  static void refuse(ChannelHandlerContext context, ByteBuf in, String protocols) {
    in.skipBytes(in.readableBytes());
    var text = Unpooled.copiedBuffer(REFUSAL + protocols + "\n", StandardCharsets.US_ASCII);
    context.writeAndFlush(text).addListener(ChannelFutureListener.CLOSE);
  }
}
