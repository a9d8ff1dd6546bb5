package sampo.api.grpc;

import io.grpc.Codec;
import io.grpc.DecompressorRegistry;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import io.netty.channel.ChannelOption;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerDomainSocketChannel;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.unix.DomainSocketAddress;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import sampo.api.EventLoops;
import sampo.api.Interceptor;
import sampo.api.MemberServices;
import sampo.api.Rpcs;
import sampo.api.grpc.call.CallContext;
import sampo.api.grpc.call.Diversion;
import sampo.api.grpc.call.GrpcServices;
import sampo.api.grpc.call.InFlightCalls;
import sampo.api.grpc.call.LeaderLoss;
import sampo.api.grpc.port.Port;
import sampo.api.grpc.port.PortSharing;
import sampo.api.grpc.port.ReadTurns;
import sampo.api.http.HttpConnections;
import sampo.memory.Uploads;
import sampo.monitoring.insight.wire.ReportRequest;
import sampo.monitoring.insight.wire.ReportResponse;
import sampo.monitoring.metrics.GrpcMetrics;
import sampo.service.request.MemberContext;

/// The server of the client port: etcd's v3 API on gRPC, and optionally HTTP on the same port.
public final class GrpcServer implements AutoCloseable {

  /// A request over the size limit is still read, up to this multiple of the limit, so that the
  /// call fails with etcd's error text. gRPC aborts larger ones without reading them.
  private static final int OVERSIZE_FACTOR = 4;

  /// A connection ends that cancels more calls than this in a window of [#CANCEL_SECONDS]. A client
  /// that cancels each call at once would have any number of them in progress.
  private static final int MAX_CANCELS = 10_000;

  private static final int CANCEL_SECONDS = 10;

  /// Compressed requests are refused, as by etcd: a thousand times their bytes may come out.
  private static final DecompressorRegistry UNCOMPRESSED =
      DecompressorRegistry.emptyInstance().with(Codec.Identity.NONE, false);

  /// The most bytes that wait in a socket for the network. The rest waits in the flow control of
  /// HTTP/2, where a small response can pass large ones.
  private static final long UNSENT_BYTES = 256 << 10;

  /// How long the event loops may take to close their connections.
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(1);

  /// gRPC's builder disables keepalive pings for this value.
  private static final Duration NEVER = Duration.ofNanos(Long.MAX_VALUE);

  private final EventLoops boss;
  private final EventLoops workers;
  private final List<Server> servers;
  private final HealthStatusManager health;

  private GrpcServer(
      EventLoops boss, EventLoops workers, List<Server> servers, HealthStatusManager health) {
    this.boss = boss;
    this.workers = workers;
    this.servers = servers;
    this.health = health;
  }

  /// Starts to listen.
  ///
  /// @param inFlight where calls are registered for a graceful shutdown
  /// @param http serves the requests that are not gRPC; null to refuse them
  /// @param reports serves the reports of the members; null if they are off
  /// @throws IOException if an address cannot be bound
  public static GrpcServer start(
      Port port,
      MemberContext member,
      MemberServices services,
      GrpcMetrics metrics,
      InFlightCalls inFlight,
      @Nullable HttpConnections http,
      Interceptor.@Nullable Method<ReportRequest, ReportResponse> reports)
      throws IOException {
    var leaderLoss = new LeaderLoss(member::reachesLeader);
    var diversion = new Diversion(member);
    var context =
        new CallContext(
            member, services, metrics, port.maxMessageBytes(), leaderLoss, diversion, inFlight);
    var health = health(member);
    var rows = new ArrayList<>(Rpcs.all());
    Optional.ofNullable(reports).map(Rpcs::report).ifPresent(rows::add);
    var definitions = new ArrayList<>(GrpcServices.of(rows, context));
    definitions.add(HealthService.create(health, member.memory()));
    var boss = eventLoops(1, "client-port");
    var workers = eventLoops(port.workers(), "client-connections");
    List<Server> servers = new ArrayList<>();
    try {
      for (var socket : port.sockets()) {
        var sharing = sharing(socket, port, member, http).notifying(diversion::connected);
        var builder = builder(socket, port, definitions, sharing);
        builder.bossEventLoopGroup(boss.group()).workerEventLoopGroup(workers.group());
        servers.add(builder.build().start());
      }
      leaderLoss.start(member.time(), boss.group().next(), member.limits().electionTimeout());
      return new GrpcServer(boss, workers, servers, health);
    } catch (IOException | RuntimeException failed) {
      servers.forEach(Server::shutdownNow);
      boss.close(CLOSE_TIMEOUT);
      workers.close(CLOSE_TIMEOUT);
      throw failed;
    }
  }

  /// An isolated member may be the last one, whose serializable reads a probe must not take away.
  private static HealthStatusManager health(MemberContext member) {
    var health = new HealthStatusManager();
    Runnable publish =
        () ->
            health.setStatus(
                HealthStatusManager.SERVICE_NAME_ALL_SERVICES,
                switch (member.withdrawal().cause()) {
                  case NO_LEADER, NO_READ_INDEX, NO_ENTRIES, STALLED_DISK ->
                      ServingStatus.NOT_SERVING;
                  case ISOLATED -> ServingStatus.SERVING;
                  case null -> ServingStatus.SERVING;
                });
    member.withdrawal().onCause(publish);
    publish.run();
    return health;
  }

  private static PortSharing sharing(
      Port.Socket socket, Port port, MemberContext member, @Nullable HttpConnections http) {
    return new PortSharing(
        http,
        port.firstBytesTimeout(),
        socket,
        port.connections(),
        member.memory(),
        member.time(),
        port.maxMessageBytes());
  }

  /// The port number of the first socket.
  public int port() {
    return servers.getFirst().getPort();
  }

  /// The addresses of all sockets, such as `127.0.0.1:2379` or `/run/sampo.sock`.
  public List<String> addresses() {
    return servers.stream()
        .flatMap(server -> server.getListenSockets().stream())
        .map(GrpcServer::text)
        .toList();
  }

  private static String text(SocketAddress address) {
    String text = address.toString();
    // The name of the host, if it is known, and a slash precede an IP address.
    return address instanceof InetSocketAddress ? text.replaceFirst("^[^/]*/", "") : text;
  }

  /// The threads of the port.
  public List<EventLoops> threads() {
    return List.of(boss, workers);
  }

  /// Begins a graceful shutdown: refuses new connections and calls, and closes each connection when
  /// its calls have ended.
  public void shutdown() {
    health.enterTerminalState();
    servers.forEach(Server::shutdown);
  }

  /// Whether the shutdown is complete: all connections are closed.
  public boolean isTerminated() {
    return servers.stream().allMatch(Server::isTerminated);
  }

  /// Closes all connections immediately.
  @Override
  public void close() {
    servers.forEach(Server::shutdownNow);
    boss.close(CLOSE_TIMEOUT);
    workers.close(CLOSE_TIMEOUT);
  }

  private static NettyServerBuilder builder(
      Port.Socket socket, Port port, List<ServerServiceDefinition> services, PortSharing sharing) {
    var pingAfter = port.pingAfter().isZero() ? NEVER : port.pingAfter();
    // Browsers and proxies know nothing of gRPC's rules for pings, and etcd has none with HTTPS.
    var minPingInterval = sharing.servesHttps() ? Duration.ZERO : port.minPingInterval();
    return builder(socket.address())
        .protocolNegotiator(sharing)
        .directExecutor()
        .flowControlWindow(Uploads.WINDOW_BYTES)
        .handshakeTimeout(port.firstBytesTimeout().toNanos(), TimeUnit.NANOSECONDS)
        .withOption(ChannelOption.SO_BACKLOG, 1024)
        .withChildOption(ChannelOption.RECVBUF_ALLOCATOR, new ReadTurns(System::nanoTime))
        .maxInboundMessageSize(Math.multiplyExact(OVERSIZE_FACTOR, port.maxMessageBytes()))
        .maxInboundMetadataSize(port.maxHeaderBytes())
        .permitKeepAliveTime(minPingInterval.toNanos(), TimeUnit.NANOSECONDS)
        .permitKeepAliveWithoutCalls(sharing.servesHttps() || port.pingsWithoutCalls())
        .maxConcurrentCallsPerConnection(port.maxCalls())
        .maxRstFramesPerWindow(MAX_CANCELS, CANCEL_SECONDS)
        .decompressorRegistry(UNCOMPRESSED)
        .keepAliveTime(pingAfter.toNanos(), TimeUnit.NANOSECONDS)
        .keepAliveTimeout(port.pingTimeout().toNanos(), TimeUnit.NANOSECONDS)
        .addServices(services)
        .fallbackHandlerRegistry(UnknownMethods.of(services));
  }

  private static NettyServerBuilder builder(SocketAddress address) {
    if (address instanceof UnixDomainSocketAddress file) {
      return Epoll.isAvailable()
          ? NettyServerBuilder.forAddress(new DomainSocketAddress(file.getPath().toString()))
              .channelType(EpollServerDomainSocketChannel.class)
          : NettyServerBuilder.forAddress(file).channelType(NioServerDomainSocketChannel.class);
    }
    var tcp =
        NettyServerBuilder.forAddress(address).withChildOption(ChannelOption.TCP_NODELAY, true);
    return Epoll.isAvailable()
        ? tcp.channelType(EpollServerSocketChannel.class)
            .withChildOption(EpollChannelOption.TCP_NOTSENT_LOWAT, UNSENT_BYTES)
        : tcp.channelType(NioServerSocketChannel.class);
  }

  private static EventLoops eventLoops(int threads, String name) {
    IoHandlerFactory io =
        Epoll.isAvailable() ? EpollIoHandler.newFactory() : NioIoHandler.newFactory();
    return EventLoops.start(name, threads, io);
  }
}
