package sampo.api.grpc.port;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import sampo.api.LingeringClose;
import sampo.fixture.AwaitTimeout;
import sampo.fixture.ManualTime;

/// The end of a connection whose client has not yet received the whole response.
final class CloseAfterClientTest {

  /// Fits into the buffer of the server's socket, but not into that of the client's.
  private static final int RESPONSE_BYTES = 128 << 10;

  private static final int CLIENT_BUFFER_BYTES = 4 << 10;

  private final MultiThreadIoEventLoopGroup loops =
      new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());

  /// The server's side of the connection, once its whole response is in the buffer of its socket.
  private final CompletableFuture<Channel> answered = new CompletableFuture<>();

  private final ManualTime time = new ManualTime();
  private final Socket client = new Socket();

  /// Responds to the first byte, and reads no more.
  private final class Responder extends ChannelInboundHandlerAdapter {
    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      context.channel().config().setAutoRead(false);
      context
          .writeAndFlush(Unpooled.wrappedBuffer(new byte[RESPONSE_BYTES]))
          .addListener(_ -> answered.complete(context.channel()));
    }
  }

  @BeforeEach
  void connect() throws Exception {
    var server =
        new ServerBootstrap()
            .group(loops)
            .channel(NioServerSocketChannel.class)
            .childOption(ChannelOption.SO_SNDBUF, 2 * RESPONSE_BYTES)
            .childHandler(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    channel.pipeline().addLast(new CloseAfterClient(time), new Responder());
                  }
                });
    var bound = server.bind(InetAddress.getLoopbackAddress(), 0).sync().channel();
    client.setReceiveBufferSize(CLIENT_BUFFER_BYTES);
    client.connect(bound.localAddress());
  }

  @AfterEach
  void close() throws IOException {
    client.close();
    loops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
  }

  /// Closes the connection while the server has not read the last byte of its client.
  private Channel closeWithUnreadByte() throws Exception {
    client.getOutputStream().write(1);
    Channel connection = answered.get(AwaitTimeout.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    client.getOutputStream().write(2);
    connection.close();
    return connection;
  }

  @Test
  void theClientReceivesTheWholeResponse() throws Exception {
    Channel connection = closeWithUnreadByte();
    assertThat(client.getInputStream().readAllBytes()).hasSize(RESPONSE_BYTES);
    client.close();
    assertThat(connection.closeFuture().await(AwaitTimeout.TIMEOUT.toSeconds(), TimeUnit.SECONDS))
        .isTrue();
  }

  /// Otherwise such clients could keep a member from stopping.
  @Test
  void aConnectionWhoseClientDoesNotReadIsClosed() throws Exception {
    Channel connection = closeWithUnreadByte();
    Awaitility.await().until(() -> time.timers() == 1);
    time.advance(LingeringClose.LINGER);
    assertThat(connection.closeFuture().await(AwaitTimeout.TIMEOUT.toSeconds(), TimeUnit.SECONDS))
        .isTrue();
  }
}
