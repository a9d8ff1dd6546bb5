package sampo.api.grpc.port;

import io.grpc.Attributes;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalProtocolNegotiator;
import io.grpc.netty.InternalProtocolNegotiators;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.handler.codec.http.HttpScheme;
import io.netty.util.AsciiString;
import java.time.Duration;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import sampo.api.ConnectionLimit;
import sampo.api.ConnectionTime;
import sampo.api.grpc.call.EventLoopExecutor;
import sampo.api.grpc.call.GrpcConnection;
import sampo.api.http.HttpConnections;
import sampo.memory.ClientMemory;
import sampo.tls.LiveTls;
import sampo.util.time.Time;

/// Lets gRPC and HTTP share a port, as etcd's clients expect, with or without TLS. HTTP can be
/// disabled.
public final class PortSharing implements InternalProtocolNegotiator.ProtocolNegotiator {

  /// The ALPN protocols. A proxy that offers both may forward gRPC, which needs HTTP/2. A port
  /// without HTTP accepts HTTP/1.1 too, so that its clients get an error that names its protocols.
  private static final List<String> PROTOCOLS = List.of("h2", "http/1.1");

  private final InternalProtocolNegotiator.ProtocolNegotiator plain =
      InternalProtocolNegotiators.serverPlaintext();
  private final @Nullable HttpConnections http;
  private final Duration firstBytesTimeout;
  private final @Nullable LiveTls tls;
  private final boolean plainToo;
  private final ConnectionLimit connections;
  private final ClientMemory memory;
  private final Time time;
  private final int maxMessageBytes;
  private BiConsumer<GrpcHttp2ConnectionHandler, Channel> connected = (_, _) -> {};

  /// @param http serves the requests that are not gRPC; null to refuse them
  /// @param firstBytesTimeout how long a new connection may take for its first bytes
  /// @param socket says whether connections use TLS
  /// @param connections decides whether a connection is served
  /// @param memory the memory of clients
  /// @param maxMessageBytes size limit of a gRPC message
  public PortSharing(
      @Nullable HttpConnections http,
      Duration firstBytesTimeout,
      Port.Socket socket,
      ConnectionLimit connections,
      ClientMemory memory,
      Time time,
      int maxMessageBytes) {
    this.connections = connections;
    this.http = http;
    this.firstBytesTimeout = firstBytesTimeout;
    this.tls = socket.tls();
    this.plainToo = socket.plain();
    this.memory = memory;
    this.time = time;
    this.maxMessageBytes = maxMessageBytes;
  }

  /// Sets the listener for each connection that turns out to speak HTTP/2. It is called before the
  /// server sends its first frame.
  public PortSharing notifying(BiConsumer<GrpcHttp2ConnectionHandler, Channel> listener) {
    connected = listener;
    return this;
  }

  /// Whether the socket serves HTTP with TLS besides gRPC.
  public boolean servesHttps() {
    return tls != null && http != null;
  }

  @Override
  public AsciiString scheme() {
    return tls == null ? plain.scheme() : HttpScheme.HTTPS.name();
  }

  @Override
  public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpc) {
    if (tls == null) {
      return sniffer(plain.newHandler(grpc), grpc, "without TLS");
    }
    var withoutTls =
        plainToo ? sniffer(plain.newHandler(grpc), grpc, "with and without TLS") : null;
    var next =
        sniffer(InternalProtocolNegotiators.grpcNegotiationHandler(grpc), grpc, "within TLS");
    return new TlsSniffer(tls, PROTOCOLS, next, withoutTls, time, firstBytesTimeout, connections);
  }

  private ProtocolSniffer sniffer(
      ChannelHandler http2, GrpcHttp2ConnectionHandler grpc, String tls) {
    String protocols =
        http == null
            ? "gRPC " + tls + ", HTTP/1.1 has ports of its own"
            : "gRPC and HTTP/1.1 " + tls;
    return new ProtocolSniffer(
        http2,
        channel -> setUp(grpc, channel),
        http,
        time,
        firstBytesTimeout,
        connections,
        protocols);
  }

  /// Prepares a connection that speaks HTTP/2, and returns the attributes of its calls.
  private Attributes setUp(GrpcHttp2ConnectionHandler grpc, Channel channel) {
    ConnectionTime.set(channel, time);
    connected.accept(grpc, channel);
    var connection = GrpcConnection.open(grpc, channel, time, memory, maxMessageBytes);
    if (http != null) {
      http.serveBesideGrpc(grpc, connection.bodies().uploads(), connection.waits());
    }
    LargeHeaders.install(grpc, memory, channel.remoteAddress());
    ReservedStreams.install(grpc, channel, connections);
    return Attributes.newBuilder()
        .set(EventLoopExecutor.OF_CONNECTION, new EventLoopExecutor(channel.eventLoop(), time))
        .set(GrpcConnection.OF_CALL, connection)
        .build();
  }

  @Override
  public void close() {
    plain.close();
  }
}
