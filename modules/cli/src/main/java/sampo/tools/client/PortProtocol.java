package sampo.tools.client;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import javax.net.ssl.SSLSocket;
import sampo.tls.ClientContext;
import sampo.tls.HandshakeFailure;

/// The protocol that a port speaks. A client that has chosen the wrong one mostly sees only a
/// closed connection, so the cause is found by trying both handshakes. They carry no request, no
/// credentials and no client certificate.
public enum PortProtocol {
  GRPC,
  GRPC_WITH_TLS,

  /// For example the peer port of a member.
  OTHER,
  OTHER_WITH_TLS,

  /// The port cannot be reached, or does not respond.
  NO_RESPONSE;

  private static final int TIMEOUT_MILLIS = 5000;

  /// The preface of an HTTP/2 client with an empty SETTINGS frame (RFC 9113, section 3.4).
  private static final String PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0";

  private static final int FRAME_HEADER_BYTES = 9;
  private static final int SETTINGS = 4;

  public static PortProtocol at(InetSocketAddress address) {
    try {
      return speaksHttp2(address) ? GRPC : withTls(address);
    } catch (IOException unreachable) {
      return NO_RESPONSE;
    }
  }

  private static boolean speaksHttp2(InetSocketAddress address) throws IOException {
    try (var socket = connect(address)) {
      try {
        socket.getOutputStream().write(PREFACE.getBytes(US_ASCII));
        byte[] header = socket.getInputStream().readNBytes(FRAME_HEADER_BYTES);
        return header.length == FRAME_HEADER_BYTES && header[0] == 0 && header[3] == SETTINGS;
      } catch (IOException rejected) {
        return false;
      }
    }
  }

  private static PortProtocol withTls(InetSocketAddress address) throws IOException {
    var sockets = ClientContext.of(null, null, null, true).context().getSocketFactory();
    try (var plain = connect(address);
        var tls =
            (SSLSocket)
                sockets.createSocket(plain, address.getHostString(), address.getPort(), true)) {
      var parameters = tls.getSSLParameters();
      parameters.setApplicationProtocols(new String[] {"h2"});
      tls.setSSLParameters(parameters);
      try {
        tls.startHandshake();
        return "h2".equals(tls.getApplicationProtocol()) ? GRPC_WITH_TLS : OTHER_WITH_TLS;
      } catch (IOException rejected) {
        // In TLS 1.2, the handshake fails without a client certificate.
        if (!HandshakeFailure.isAlert(rejected)) {
          return OTHER;
        }
        return HandshakeFailure.of(rejected) == HandshakeFailure.NO_COMMON_PROTOCOL
            ? OTHER_WITH_TLS
            : GRPC_WITH_TLS;
      }
    }
  }

  private static Socket connect(InetSocketAddress address) throws IOException {
    var socket = new Socket();
    try {
      socket.connect(address, TIMEOUT_MILLIS);
      socket.setSoTimeout(TIMEOUT_MILLIS);
      return socket;
    } catch (IOException e) {
      socket.close();
      throw e;
    }
  }
}
