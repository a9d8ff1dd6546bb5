package sampo.api.grpc.port;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.ConnectivityState;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import sampo.api.grpc.ClientPort;
import sampo.etcd.etcdserverpb.KVGrpc;
import sampo.etcd.etcdserverpb.PutRequest;

/// A port that gRPC and HTTP/1.1 share: how the protocol is detected, and timeouts.
@Timeout(180)
final class PortSharingTest {

  /// Enough for the first request of a client, also on a slow machine.
  private static final Duration FOR_A_REQUEST = Duration.ofSeconds(2);

  private static final Duration SHORT = Duration.ofMillis(300);

  private ClientPort port = new ClientPort();

  private void restartWith(Duration timeout) {
    port.close();
    port = new ClientPort(timeout);
  }

  @AfterEach
  void close() {
    port.close();
  }

  @Test
  void otherProtocolsAreRefusedWithAnErrorText() throws IOException {
    byte[] tlsHello = {0x16, 0x03, 0x01, 0x02, 0x00, 0x01, 0x00, 0x01};
    assertThat(exchange(tlsHello))
        .startsWith("HTTP/1.1 400 Bad Request\r\n")
        .contains("this port speaks gRPC and HTTP/1.1 without TLS");
  }

  @Test
  void malformedRequestLinesAreRefused() throws IOException {
    assertThat(exchange(ascii("what is this\r\n\r\n"))).startsWith("HTTP/1.1 400 Bad Request\r\n");
  }

  /// RFC 9112, sections 2.2 and 3.2.
  @Test
  void linesMayEndWithLfButAHostIsRequired() throws IOException {
    assertThat(exchange(ascii("GET /version HTTP/1.1\nHost: x\nConnection: close\n\n")))
        .startsWith("HTTP/1.1 200 OK");
    assertThat(exchange(ascii("GET /version HTTP/1.1\r\nConnection: close\r\n\r\n")))
        .startsWith("HTTP/1.1 400 Bad Request")
        .contains("missing required Host header");
  }

  @Test
  void oversizedHeadersAreRefused() throws IOException {
    var request = "GET /health HTTP/1.1\r\nHost: x\r\nX-Long: " + "x".repeat(40_000) + "\r\n\r\n";
    assertThat(exchange(ascii(request))).startsWith("HTTP/1.1 4");
  }

  @Test
  void aBodyOverTheLimitIsRefused() throws IOException {
    var request = "POST /health HTTP/1.1\r\nHost: x\r\nContent-Length: 9999999\r\n\r\n";
    assertThat(exchange(ascii(request)))
        .startsWith("HTTP/1.1 413 ")
        .contains("{\"error\":\"request body too large\",\"code\":8,");
  }

  @Test
  void silentConnectionsAreClosed() throws Exception {
    assertThat(untilTimeout("")).isEmpty();
  }

  @Test
  void connectionsWithAnIncompleteRequestAreClosed() throws Exception {
    assertThat(untilTimeout("GET /version HTTP/1.1\r\nHost: x\r\n")).isEmpty();
    assertThat(untilTimeout("PR")).isEmpty();
  }

  @Test
  void connectionsWithAnIncompleteHttp2PrefaceAreClosed() throws IOException {
    restartWith(SHORT);
    assertThat(port.abandonHandshake(ascii("PRI * HTTP/2.0\r\n")))
        .asString(StandardCharsets.UTF_8)
        .doesNotContain("HTTP/1.1");
  }

  /// gRPC's timer runs in real time, and the first request must arrive before it expires.
  @Test
  @Tag("slow")
  void idleHttp1ConnectionsOutliveGrpcsHandshakeTimeout() throws IOException {
    restartWith(FOR_A_REQUEST);
    try (var socket = new Socket("127.0.0.1", port.port())) {
      socket.getOutputStream().write(ascii("GET /version HTTP/1.1\r\nHost: x\r\n\r\n"));
      // Both handshakes together take longer than gRPC's timeout for one.
      port.abandonHandshake(ascii("PRI * HTTP/2.0\r\n"));
      port.abandonHandshake(ascii("PRI * HTTP/2.0\r\n"));
      socket
          .getOutputStream()
          .write(ascii("GET /nowhere HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n"));
      assertThat(read(socket)).containsSubsequence("\"etcdserver\"", "404 page not found");
    }
  }

  @Test
  void firstBytesMayArriveOneByOne() throws IOException {
    try (var socket = new Socket("127.0.0.1", port.port())) {
      socket.setTcpNoDelay(true);
      for (byte next : ascii("GET /version HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n")) {
        socket.getOutputStream().write(next);
        socket.getOutputStream().flush();
      }
      assertThat(read(socket)).contains("\"etcdserver\":\"3.7.");
    }
  }

  @Test
  void pipelinedRequestsAreAnsweredInTheirOrder() throws IOException {
    var answers =
        exchange(
            ascii(
                "GET /readyz/linearizable_read HTTP/1.1\r\nHost: x\r\n\r\n"
                    + "GET /version HTTP/1.1\r\nHost: x\r\n\r\n"
                    + "GET /nowhere HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n"));
    assertThat(answers).containsSubsequence("ok\n", "\"etcdserver\"", "404 page not found");
  }

  @Test
  void idleGrpcConnectionsStayOpen() throws Exception {
    var kv = KVGrpc.newBlockingStub(port.channel());
    kv.put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).build());
    // This takes as long as the timeout for the first bytes of a connection.
    assertThat(untilTimeout("")).isEmpty();
    assertThat(port.channel().getState(false)).isEqualTo(ConnectivityState.READY);
    var again = kv.put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).build());
    assertThat(again.getHeader().getRevision()).isEqualTo(3);
  }

  @Test
  void aPortWithoutHttpRefusesItWithAnErrorText() throws IOException {
    try (var grpcOnly = ClientPort.withoutHttp(ClientPort.TIMEOUT, null);
        var socket = new Socket("127.0.0.1", grpcOnly.port())) {
      socket.getOutputStream().write(ascii("GET /health HTTP/1.1\r\nHost: x\r\n\r\n"));
      assertThat(read(socket))
          .startsWith("HTTP/1.1 400 Bad Request\r\n")
          .contains("this port speaks gRPC without TLS, HTTP/1.1 has ports of its own");
      var put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).build();
      var answer = KVGrpc.newBlockingStub(grpcOnly.channel()).put(put);
      assertThat(answer.getHeader().getRevision()).isEqualTo(2);
    }
  }

  private byte[] untilTimeout(String sent) throws Exception {
    try (var socket = new Socket("127.0.0.1", port.port())) {
      socket.getOutputStream().write(ascii(sent));
      return port.readUntilTimeout(socket);
    }
  }

  /// Sends bytes and reads until the server closes the connection.
  private String exchange(byte[] bytes) throws IOException {
    try (var socket = new Socket("127.0.0.1", port.port())) {
      socket.getOutputStream().write(bytes);
      socket.getOutputStream().flush();
      return read(socket);
    }
  }

  private static String read(Socket socket) throws IOException {
    return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }
}
