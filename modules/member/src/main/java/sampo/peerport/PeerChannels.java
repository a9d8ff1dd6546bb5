package sampo.peerport;

import actors.runtime.EventLoopDispatcher;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.ServerSocketChannel;
import io.netty.channel.socket.SocketChannel;
import io.netty.util.concurrent.Future;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import javax.net.ssl.SSLException;
import org.apache.pekko.io.Tcp;
import org.jspecify.annotations.Nullable;
import sampo.peerport.PeerConnection.Ready;
import sampo.tls.HandshakeFailure;

/// Opens the Netty channels of a [PeerPort], with these handlers:
///
/// ```
/// from another process:  TLS, InboundCheck, ClientGate, PeerSocket
/// to another process:    TLS, BulkGate, PeerSocket
/// ```
///
/// @param tls null if the connections have none
/// @param silenceTimeout see [PeerPortSettings#silenceTimeout]
/// @param takesBulk whether the process at an address has announced that
/// @param onBulkLost gets the address of each bulk connection that has ended
record PeerChannels(
    EventLoopDispatcher thread,
    Duration silenceTimeout,
    @Nullable PeerTls tls,
    Predicate<InetSocketAddress> takesBulk,
    Consumer<InetSocketAddress> onBulkLost,
    InboundLimits limits,
    RemotingClients clients,
    Refusals refusals) {

  /// One thread needs one arena. It grows in steps of 1 MiB, a quarter of Netty's default.
  private static final ByteBufAllocator BUFFERS =
      new PooledByteBufAllocator(true, 1, 1, 8192, 7, 0, 0, false);

  /// Keeps the first MiB of the arena. Netty would free it after each large frame, and clear a new
  /// one for the next.
  @SuppressWarnings("unused")
  private static final ByteBuf KEPT = BUFFERS.directBuffer(1);

  /// Opens the port.
  ///
  /// @param accepted gets each connection, on the event loop
  CompletableFuture<Channel> bind(Tcp.Bind bind, Consumer<Ready> accepted) {
    ChannelFactory<ServerSocketChannel> ports = thread.sockets()::server;
    var bound =
        new ServerBootstrap()
            .group(thread.loop())
            .channelFactory(ports)
            .option(ChannelOption.SO_BACKLOG, bind.backlog())
            .childOption(ChannelOption.ALLOCATOR, BUFFERS)
            .childHandler(
                new ChannelInitializer<SocketChannel>() {
                  @Override
                  protected void initChannel(SocketChannel channel) {
                    accept(channel, accepted);
                  }
                })
            .bind(bind.localAddress());
    return stage(bound).thenApply(_ -> bound.channel());
  }

  private void accept(SocketChannel channel, Consumer<Ready> accepted) {
    var check = new InboundCheck(channel, limits, refusals);
    var ready = Ready.of(channel, new PeerSocket(channel, check::allowedBytes));
    if (tls == null) {
      channel.pipeline().addLast(check, new ClientGate(clients, check), ready.socket());
      accepted.accept(ready);
      return;
    }
    var server = tls.server();
    var remote = channel.remoteAddress();
    channel.pipeline().addLast(server, check, new ClientGate(clients, check), ready.socket());
    var _ =
        server
            .handshakeFuture()
            .addListener(handshake -> {
              if (handshake.isSuccess()) {
                tls.compareAddress(remote, server.engine().getSession());
                accepted.accept(ready);
              } else if (handshake.cause() instanceof SSLException refused
                  && !HandshakeFailure.isBrokenConnection(refused)) {
                refusals.connection(remote, PeerTls.explain(refused));
              }
            });
  }

  /// Connects to another process, at the first of its addresses that accepts. To be called on the
  /// event loop.
  ///
  /// @param addresses those of the host in `connect`
  CompletableFuture<Ready> connect(Tcp.Connect connect, PeerNames.Addresses addresses) {
    var first = connectToFirst(connect, addresses);
    return addresses.all().size() == 1
        ? first
        : first.exceptionallyCompose(_ -> connect(connect, addresses.withoutFirst()));
  }

  private CompletableFuture<Ready> connectToFirst(
      Tcp.Connect connect, PeerNames.Addresses addresses) {
    InetAddress address = addresses.all().getFirst();
    var channel = thread.sockets().client(silenceTimeout);
    var socket = new PeerSocket(channel, () -> 0);
    var remote = new InetSocketAddress(address, connect.remoteAddress().getPort());
    channel.config().setAllocator(BUFFERS);
    connect
        .timeout()
        .foreach(most -> channel.config().setConnectTimeoutMillis((int) most.toMillis()));
    var peer = connect.remoteAddress();
    var gate = new BulkGate(() -> takesBulk.test(peer), () -> onBulkLost.accept(peer));
    channel.pipeline().addLast(gate, socket);
    return stage(thread.loop().register(channel))
        .thenRun(() -> addresses.dialing().accept(channel, address))
        .thenCompose(_ ->
            stage(
                connect.localAddress().isDefined()
                    ? channel.connect(remote, connect.localAddress().get())
                    : channel.connect(remote)))
        .thenCompose(_ -> secure(Ready.of(channel, socket), connect.remoteAddress()))
        .whenComplete((_, failure) -> {
          if (failure != null) {
            var _ = channel.close();
            if (tls != null && failure.getCause() instanceof ConnectException) {
              tls.isDown(connect.remoteAddress());
            }
          } else {
            clients.connected(peer, channel);
          }
        });
  }

  /// The handshake begins only when the peer has accepted the connection, so that the attempts to
  /// reach a member that is down cost no cryptography.
  private CompletableFuture<Ready> secure(Ready ready, InetSocketAddress peer) {
    if (tls == null) {
      return CompletableFuture.completedFuture(ready);
    }
    var client = tls.client(peer.getHostString(), peer.getPort());
    ready.channel().pipeline().addFirst(client, tls.failuresOf(peer));
    return stage(client.handshakeFuture())
        .thenCompose(_ ->
            tls.isImpostor(peer.getHostString(), peer.getPort(), client.engine().getSession())
                ? CompletableFuture.failedFuture(
                    new SSLException("an application is at the address of a member"))
                : CompletableFuture.completedFuture(ready));
  }

  private static CompletableFuture<?> stage(Future<?> netty) {
    var stage = new CompletableFuture<Future<?>>();
    var _ =
        netty.addListener(done -> {
          if (done.isSuccess()) {
            stage.complete(done);
          } else {
            stage.completeExceptionally(done.cause());
          }
        });
    return stage;
  }
}
