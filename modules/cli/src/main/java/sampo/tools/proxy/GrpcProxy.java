package sampo.tools.proxy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import sampo.tls.LiveTls;

/// Forwards the connections of clients to the members, with TLS settings of its own for each side
/// (etcd's `grpc-proxy`).
///
/// 1. The client and the proxy do a TLS handshake, if the proxy has a certificate.
/// 2. The first line of the client tells HTTP/2, which gRPC uses, from HTTP/1.1.
/// 3. The proxy answers `GET /proxy/health` itself.
/// 4. For all else it opens a connection to a member, with the same protocol, and copies the bytes
///    in both directions.
///
/// @param members the members, with or without TLS
/// @param tls for the connections of clients; null for no TLS
/// @param timeout how long a client may send nothing before its first line is complete
public record GrpcProxy(EndpointPool members, @Nullable LiveTls tls, Duration timeout)
    implements ProxyPort.Service {

  private static final String HTTP_2 = "h2";
  private static final String HTTP_1 = "http/1.1";

  /// The first bytes of a connection with HTTP/2 (RFC 9113, section 3.4).
  private static final String PREFACE = "PRI * HTTP/2.0";

  private static final String HEALTH = "GET /proxy/health";
  private static final int MAX_LINE_BYTES = 16 << 10;

  @Override
  public void serve(Socket accepted) throws IOException {
    accepted.setSoTimeout((int) timeout.toMillis());
    try (Socket client = tls == null ? accepted : tls.serverSocket(accepted, HTTP_2, HTTP_1)) {
      byte[] line = readLine(client.getInputStream());
      String text = new String(line, ISO_8859_1);
      if (text.startsWith(HEALTH)) {
        answerHealth(client);
        return;
      }
      accepted.setSoTimeout(0);
      try (Socket member = members.connect(text.startsWith(PREFACE) ? HTTP_2 : HTTP_1)) {
        member.getOutputStream().write(line);
        Relay.run(client, member);
      }
    }
  }

  /// Reads up to the end of a line, and not beyond it. Returns less at the end of the stream.
  private static byte[] readLine(InputStream in) throws IOException {
    var line = new ByteArrayOutputStream();
    int next = in.read();
    while (next >= 0) {
      line.write(next);
      if (next == '\n') {
        break;
      }
      if (line.size() == MAX_LINE_BYTES) {
        throw new IOException("the first line of a client is too long");
      }
      next = in.read();
    }
    return line.toByteArray();
  }

  /// Answers whether a member can be reached, in etcd's format.
  private void answerHealth(Socket client) throws IOException {
    // Without reading the headers, closing the connection would take the response away.
    while (readLine(client.getInputStream()).length > "\r\n".length()) {}
    String status = "200 OK";
    String body = "{\"health\":\"true\",\"reason\":\"\"}";
    try {
      members.connect(HTTP_1).close();
    } catch (IOException unreachable) {
      status = "503 Service Unavailable";
      body = "{\"health\":\"false\",\"reason\":\"no member can be reached\"}";
    }
    String head =
        """
        HTTP/1.1 %s\r
        Content-Type: application/json\r
        Content-Length: %d\r
        Connection: close\r
        \r
        """;
    client.getOutputStream().write((head.formatted(status, body.length()) + body).getBytes(UTF_8));
    client.shutdownOutput();
  }
}
