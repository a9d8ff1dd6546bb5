package sampo.api.grpc.port;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.SslHandler;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import sampo.api.ConnectionLimit;
import sampo.tls.LiveTls;
import sampo.util.time.Time;

/// Reads the first byte of a connection on a port with TLS. A TLS handshake is begun. Another
/// protocol is served without TLS if the port allows that; otherwise it is refused with an error in
/// plain text.
final class TlsSniffer extends FirstBytesDecoder {

  /// The content type of a TLS record that is part of a handshake (RFC 8446, section 5.1).
  private static final byte HANDSHAKE = 22;

  private final LiveTls tls;
  private final List<String> protocols;
  private final ChannelHandler next;
  private final @Nullable ChannelHandler withoutTls;
  private final Duration handshakeTimeout;

  /// @param protocols the ALPN protocols to offer, the preferred one first
  /// @param next the handler that follows a successful handshake
  /// @param withoutTls serves connections without TLS; null to refuse them
  /// @param timeout for the first byte, and again for the handshake
  /// @param connections decides whether a connection is served
  TlsSniffer(
      LiveTls tls,
      List<String> protocols,
      ChannelHandler next,
      @Nullable ChannelHandler withoutTls,
      Time time,
      Duration timeout,
      ConnectionLimit connections) {
    super(time, timeout, connections);
    this.tls = tls;
    this.protocols = protocols;
    this.next = next;
    this.withoutTls = withoutTls;
    this.handshakeTimeout = timeout;
  }

  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
    boolean handshake = in.getByte(in.readerIndex()) == HANDSHAKE;
    if (withoutTls != null && !handshake) {
      context.pipeline().addAfter(context.name(), null, withoutTls);
      context.fireUserEventTriggered(negotiation());
      context.pipeline().remove(this);
    } else if (!connections().admitTls(context.channel())
        && !connections().explainsWithinTls(context.channel())) {
      // An error within TLS would need the handshake, which costs the most.
      in.skipBytes(in.readableBytes());
      context.close();
    } else if (handshake) {
      beginHandshake(context);
    } else {
      refuse(context, in, "TLS only, use https");
    }
  }

  private void beginHandshake(ChannelHandlerContext context) {
    var negotiation = negotiation();
    var engine = tls.serverEngine(protocols.toArray(String[]::new));
    var ssl = new SslHandler(engine, tls.handshakes());
    ssl.setHandshakeTimeout(handshakeTimeout.toNanos(), TimeUnit.NANOSECONDS);
    var pipeline = context.pipeline();
    pipeline.addAfter(
        context.name(), null, new TlsHandshake(tls, engine, next, negotiation, connections()));
    pipeline.addAfter(context.name(), null, ssl);
    pipeline.remove(this);
  }
}
