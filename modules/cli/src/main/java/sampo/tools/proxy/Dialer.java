package sampo.tools.proxy;

import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;
import sampo.tools.client.Endpoint;

/// Opens connections to members.
///
/// @param tls for members that use TLS; null if none does
/// @param timeout the time for a connection, and then for its TLS handshake
public record Dialer(@Nullable SSLContext tls, Duration timeout) {

  /// Opens a connection.
  ///
  /// @param protocol the ALPN protocol of the client, which the member is to use too
  /// @throws IOException if the member cannot be reached, or its certificate is not trusted
  Socket open(Endpoint endpoint, String protocol) throws IOException {
    var socket = new Socket();
    try {
      socket.connect(endpoint.address(), (int) timeout.toMillis());
      socket.setTcpNoDelay(true);
      socket.setKeepAlive(true);
      return endpoint.secure() ? encrypted(socket, endpoint, protocol) : socket;
    } catch (IOException | RuntimeException failed) {
      socket.close();
      throw failed;
    }
  }

  private Socket encrypted(Socket socket, Endpoint endpoint, String protocol) throws IOException {
    if (tls == null) {
      throw new IOException("there are no settings for TLS");
    }
    var secure =
        (SSLSocket)
            tls.getSocketFactory().createSocket(socket, endpoint.host(), endpoint.port(), true);
    var parameters = secure.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    parameters.setApplicationProtocols(new String[] {protocol});
    secure.setSSLParameters(parameters);
    secure.setSoTimeout((int) timeout.toMillis());
    secure.startHandshake();
    secure.setSoTimeout(0);
    return secure;
  }
}
