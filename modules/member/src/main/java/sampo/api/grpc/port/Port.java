package sampo.api.grpc.port;

import java.net.SocketAddress;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import sampo.api.ConnectionLimit;
import sampo.api.http.HttpLimits;
import sampo.tls.LiveTls;

/// The settings of the client port.
///
/// @param sockets the addresses to listen on
/// @param workers the number of event loops, each with its thread, that serve all connections
/// @param maxMessageBytes size limit of a request message
/// @param maxHeaderBytes size limit of the headers of an HTTP/2 request
/// @param maxCalls limit of concurrent calls on one connection
/// @param minPingInterval a client that sends HTTP/2 pings more often is disconnected, except at a
///   socket that serves HTTP with TLS
/// @param pingsWithoutCalls whether clients may send pings while they have no call
/// @param pingAfter idle time of a connection after which the server sends a ping; zero for never
/// @param pingTimeout how long the client may take to answer that ping
/// @param firstBytesTimeout how long a new connection may take for its TLS handshake, and then for
///   its first bytes
/// @param connections bounds the number of connections
public record Port(
    List<Socket> sockets,
    int workers,
    int maxMessageBytes,
    int maxHeaderBytes,
    int maxCalls,
    Duration minPingInterval,
    boolean pingsWithoutCalls,
    Duration pingAfter,
    Duration pingTimeout,
    Duration firstBytesTimeout,
    ConnectionLimit connections) {

  /// A port with the default limit for headers.
  public Port(
      List<Socket> sockets,
      int workers,
      int maxMessageBytes,
      int maxCalls,
      Duration minPingInterval,
      boolean pingsWithoutCalls,
      Duration pingAfter,
      Duration pingTimeout,
      Duration firstBytesTimeout,
      ConnectionLimit connections) {
    this(
        sockets,
        workers,
        maxMessageBytes,
        HttpLimits.of(maxMessageBytes).maxHeaderListBytes(),
        maxCalls,
        minPingInterval,
        pingsWithoutCalls,
        pingAfter,
        pingTimeout,
        firstBytesTimeout,
        connections);
  }

  /// An address to listen on.
  ///
  /// @param address an [InetSocketAddress], with port 0 for any free port, or a
  ///   [java.net.UnixDomainSocketAddress]
  /// @param tls null for no TLS
  /// @param plain whether connections without TLS are served
  public record Socket(SocketAddress address, @Nullable LiveTls tls, boolean plain) {

    /// An address that serves only connections with TLS, or only connections without it.
    ///
    /// @param tls null for no TLS
    public Socket(SocketAddress address, @Nullable LiveTls tls) {
      this(address, tls, tls == null);
    }
  }
}
