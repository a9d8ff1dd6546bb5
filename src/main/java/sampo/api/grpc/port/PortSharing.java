package sampo.api.grpc.port;

import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalProtocolNegotiator;
import io.grpc.netty.InternalProtocolNegotiators;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http.HttpScheme;
import io.netty.util.AsciiString;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import sampo.api.ConnectionLimit;
import sampo.api.grpc.call.BodyFlowControl;
import sampo.memory.ClientMemory;
import sampo.tls.LiveTls;

/// Lets gRPC and HTTP/1.1 share a port, as etcd's clients expect, with or without TLS. HTTP/1.1 can
/// be disabled.
public final class PortSharing implements InternalProtocolNegotiator.ProtocolNegotiator {

  /// The ALPN protocols of a shared port. gRPC clients offer only HTTP/2. A client that offers both
  /// wants `/health` or the like, which is served over HTTP/1.1 only.
  private static final List<String> HTTP1_FIRST = List.of("http/1.1", "h2");

  /// The ALPN protocols of a port without HTTP/1.1. HTTP/1.1 is accepted in the handshake, so that
  /// its clients get an error that names the protocols of this port.
  private static final List<String> GRPC_FIRST = List.of("h2", "http/1.1");

  private final InternalProtocolNegotiator.ProtocolNegotiator plain =
      InternalProtocolNegotiators.serverPlaintext();
  private final @Nullable Consumer<ChannelPipeline> http1;
  private final Duration firstBytesTimeout;
  private final @Nullable LiveTls tls;
  private final boolean plainToo;
  private final ConnectionLimit connections;
  private final ClientMemory memory;
  private final int maxMessageBytes;

  /// @param http1 adds the handlers for HTTP/1 to a connection's pipeline; null to refuse HTTP/1
  /// @param firstBytesTimeout how long a new connection may take for its first bytes
  /// @param socket says whether connections use TLS
  /// @param connections decides whether a connection is served
  /// @param memory the memory of clients
  /// @param maxMessageBytes size limit of a gRPC message
  public PortSharing(
      @Nullable Consumer<ChannelPipeline> http1,
      Duration firstBytesTimeout,
      Port.Socket socket,
      ConnectionLimit connections,
      ClientMemory memory,
      int maxMessageBytes) {
    this.connections = connections;
    this.http1 = http1;
    this.firstBytesTimeout = firstBytesTimeout;
    this.tls = socket.tls();
    this.plainToo = socket.plain();
    this.memory = memory;
    this.maxMessageBytes = maxMessageBytes;
  }

  @Override
  public AsciiString scheme() {
    return tls == null ? plain.scheme() : HttpScheme.HTTPS.name();
  }

  @Override
  public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpc) {
    var bodies = BodyFlowControl.install(grpc, memory.requests(), maxMessageBytes);
    if (tls == null) {
      return sniffer(plain.newHandler(grpc), bodies, "without TLS");
    }
    var withoutTls =
        plainToo ? sniffer(plain.newHandler(grpc), bodies, "with and without TLS") : null;
    var next =
        sniffer(InternalProtocolNegotiators.grpcNegotiationHandler(grpc), bodies, "within TLS");
    var protocols = http1 == null ? GRPC_FIRST : HTTP1_FIRST;
    return new TlsSniffer(tls, protocols, next, withoutTls, firstBytesTimeout, connections);
  }

  private ProtocolSniffer sniffer(ChannelHandler http2, BodyFlowControl bodies, String tls) {
    String protocols =
        http1 == null
            ? "gRPC " + tls + ", HTTP/1.1 has ports of its own"
            : "gRPC and HTTP/1.1 " + tls;
    return new ProtocolSniffer(
        http2, bodies, memory, http1, firstBytesTimeout, connections, protocols);
  }

  @Override
  public void close() {
    plain.close();
  }
}
