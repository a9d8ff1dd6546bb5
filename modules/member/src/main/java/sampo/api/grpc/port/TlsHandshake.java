package sampo.api.grpc.port;

import io.grpc.Grpc;
import io.grpc.netty.InternalProtocolNegotiationEvent;
import io.grpc.netty.ProtocolNegotiationEvent;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import javax.net.ssl.SSLEngine;
import sampo.api.ConnectionLimit;
import sampo.api.grpc.call.Callers;
import sampo.tls.LiveTls;

/// Waits for the end of a TLS handshake. Then it adds the TLS session and the user name of the
/// client certificate to the attributes of the connection's calls.
final class TlsHandshake extends ChannelInboundHandlerAdapter {

  private final LiveTls tls;
  private final SSLEngine engine;
  private final ChannelHandler next;
  private final ProtocolNegotiationEvent negotiation;
  private final ConnectionLimit connections;

  TlsHandshake(
      LiveTls tls,
      SSLEngine engine,
      ChannelHandler next,
      ProtocolNegotiationEvent negotiation,
      ConnectionLimit connections) {
    this.connections = connections;
    this.tls = tls;
    this.engine = engine;
    this.next = next;
    this.negotiation = negotiation;
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) throws Exception {
    if (!(event instanceof SslHandshakeCompletionEvent completion)) {
      super.userEventTriggered(context, event);
    } else if (completion.isSuccess()) {
      startGrpc(context);
    } else {
      refuse(context, completion.cause());
    }
  }

  /// Follows a failed handshake, which [#refuse] has logged already.
  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    context.close();
  }

  private void startGrpc(ChannelHandlerContext context) {
    var channel = context.channel();
    connections.handshakeSucceeded(channel, tls, engine.getSession());
    var attributes =
        InternalProtocolNegotiationEvent.getAttributes(negotiation).toBuilder()
            .set(Grpc.TRANSPORT_ATTR_LOCAL_ADDR, channel.localAddress())
            .set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, channel.remoteAddress())
            .set(Grpc.TRANSPORT_ATTR_SSL_SESSION, engine.getSession());
    var user = tls.certificateUser(engine.getSession());
    if (user != null) {
      attributes.set(Callers.CERTIFICATE_USER, user);
    }
    context.pipeline().addAfter(context.name(), null, next);
    context.fireUserEventTriggered(
        InternalProtocolNegotiationEvent.withAttributes(negotiation, attributes.build()));
    context.pipeline().remove(this);
  }

  private void refuse(ChannelHandlerContext context, Throwable cause) {
    connections.handshakeFailed(context.channel().remoteAddress(), cause);
    context.close();
  }
}
