package sampo.api.http;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import sampo.api.ConnectionLimit;
import sampo.api.ConnectionTime;
import sampo.api.EventLoops;
import sampo.api.LingeringClose;
import sampo.tls.LiveTls;

/// Ports that serve only HTTP/1.1. They have a thread of their own, so that a port for metrics
/// answers even when clients keep the event loops of the client port busy.
public final class HttpPorts implements AutoCloseable {

  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(1);
  private static final Duration END_TIMEOUT = Duration.ofSeconds(5);

  private final EventLoops loop = EventLoops.start("http-ports", 1, NioIoHandler.newFactory());
  private final ChannelGroup open =
      new DefaultChannelGroup("http-ports", GlobalEventExecutor.INSTANCE);

  private final boolean expectsGrpc;

  public HttpPorts() {
    this(false);
  }

  private HttpPorts(boolean expectsGrpc) {
    this.expectsGrpc = expectsGrpc;
  }

  /// Ports that will serve gRPC later. They close its connections without a response: clients take
  /// an error of TLS or HTTP for a wrong URL, and give up.
  public static HttpPorts inPlaceOfGrpc() {
    return new HttpPorts(true);
  }

  /// Closes a connection that begins with the preface of HTTP/2.
  private static final class NoHttp2 extends ByteToMessageDecoder {
    private static final int PREFACE = ('P' << 16) | ('R' << 8) | 'I';

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
      if (in.readableBytes() < 3) {
        return;
      }
      if (in.getMedium(in.readerIndex()) == PREFACE) {
        in.skipBytes(in.readableBytes());
        context.close();
      } else {
        context.pipeline().remove(this);
      }
    }
  }

  /// Listens on one more address.
  ///
  /// @param tls null for no TLS
  /// @param connections sets up the connections of the port
  /// @param limit bounds their number
  /// @return the port number; -1 for a Unix socket
  /// @throws IOException if the address cannot be bound
  public int listen(
      SocketAddress address,
      @Nullable LiveTls tls,
      HttpConnections connections,
      ConnectionLimit limit)
      throws IOException {
    var bound =
        bootstrap(address)
            .group(loop.group())
            .childHandler(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    if (tls == null ? limit.admit(channel).isAccepted() : limit.admitTls(channel)) {
                      setUp(channel, tls, connections, limit);
                    } else {
                      ConnectionTime.set(channel, connections.time());
                      refuse(channel, tls, limit);
                    }
                  }
                })
            .bind(address)
            .awaitUninterruptibly();
    if (!bound.isSuccess()) {
      throw new IOException(bound.cause().getMessage(), bound.cause());
    }
    open.add(bound.channel());
    return bound.channel().localAddress() instanceof InetSocketAddress tcp ? tcp.getPort() : -1;
  }

  private static ServerBootstrap bootstrap(SocketAddress address) {
    return address instanceof InetSocketAddress
        ? new ServerBootstrap()
            .channel(NioServerSocketChannel.class)
            .childOption(ChannelOption.SO_KEEPALIVE, true)
        : new ServerBootstrap().channel(NioServerDomainSocketChannel.class);
  }

  private void setUp(
      Channel channel, @Nullable LiveTls tls, HttpConnections connections, ConnectionLimit limit) {
    if (tls != null) {
      var engine = expectsGrpc ? tls.serverEngine("http/1.1", "h2") : tls.serverEngine("http/1.1");
      var ssl = new SslHandler(engine, tls.handshakes());
      channel.pipeline().addLast(ssl);
      ssl.handshakeFuture()
          .addListener(ended -> {
            if (ended.isSuccess()) {
              limit.handshakeSucceeded(channel, tls, engine.getSession());
            } else {
              limit.handshakeFailed(channel.remoteAddress(), ended.cause());
            }
          });
    }
    if (expectsGrpc) {
      channel.pipeline().addLast(new NoHttp2());
    }
    connections.accept(channel.pipeline());
    ReservedRequests.install(channel, limit);
  }

  /// An error within TLS would need the handshake, which costs the most.
  private static void refuse(Channel channel, @Nullable LiveTls tls, ConnectionLimit limit) {
    if (tls == null) {
      channel.writeAndFlush(limit.httpRefusal()).addListener(new LingeringClose());
    } else {
      channel.close();
    }
  }

  /// The thread of all ports.
  public EventLoops thread() {
    return loop;
  }

  /// Accepts no more connections.
  public void stopAccepting() {
    open.close().awaitUninterruptibly();
  }

  /// Frees the ports. The JDK keeps a closed port until its thread looks at the sockets again.
  @Override
  public void close() {
    stopAccepting();
    loop.close(CLOSE_TIMEOUT);
    var _ = loop.group().terminationFuture().awaitUninterruptibly(END_TIMEOUT.toMillis());
  }
}
