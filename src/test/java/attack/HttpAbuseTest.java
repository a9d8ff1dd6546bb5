package attack;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import process.fixture.Bytes;
import process.fixture.Cluster;
import process.fixture.Member;
import sampo.api.http.TestHttpClient;
import sampo.etcd.etcdserverpb.PutRequest;

/// Known misuses of HTTP/1.1 harm nobody but the client that tries them. This class finds a misuse
/// that ends or blocks a real member.
@Tag("process")
@Tag("slow")
final class HttpAbuseTest {

  private static final String HEALTH = "GET /health HTTP/1.1\r\nHost: localhost\r\n\r\n";
  private static final long TIMEOUT = Member.TIMEOUT.toNanos();

  @RegisterExtension static final Cluster cluster = Cluster.of(1).with("-Xmx128m");

  private final Member member = cluster.member(0);

  private Socket connect() throws IOException {
    var socket = new Socket(InetAddress.getLoopbackAddress(), member.flags().clientPort());
    socket.setSoTimeout((int) Member.TIMEOUT.toMillis());
    return socket;
  }

  private void assertHealthy() throws Exception {
    try (var http = new TestHttpClient(member.flags().clientPort())) {
      assertThat(http.get("/health").statusCode()).isEqualTo(200);
    }
  }

  /// Two servers that read such a request in different ways would take a part of its body for the
  /// request of somebody else.
  @ParameterizedTest
  @ValueSource(
      strings = {
        "Content-Length: 5\r\nContent-Length: 6",
        "Content-Length: 5, 6",
        "Content-Length: +5",
        "Content-Length: 5\r\nTransfer-Encoding: chunked, identity",
        "Transfer-Encoding: xchunked"
      })
  void aRequestOfUnclearLengthIsTheLastOfItsConnection(String length) throws Exception {
    try (var socket = connect()) {
      var request =
          "POST /v3/kv/range HTTP/1.1\r\nHost: localhost\r\n" + length + "\r\n\r\n" + HEALTH;
      socket.getOutputStream().write(request.getBytes(US_ASCII));
      var answers = new String(socket.getInputStream().readAllBytes(), US_ASCII);
      assertThat(answers).startsWith("HTTP/1.1 400").doesNotContain("HTTP/1.1 200");
    }
    assertHealthy();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "GET /",
        "GET / HTTP/1.1\r\nHost: localhost\r\nx: ",
        "POST /v3/kv/range HTTP/1.1\r\nHost: localhost\r\nTransfer-Encoding: chunked\r\n\r\n1;",
        "POST /v3/watch HTTP/1.1\r\nHost: localhost\r\nTransfer-Encoding: chunked\r\n\r\n1;",
        "POST /v3/kv/range HTTP/1.1\r\n"
            + "Host: localhost\r\n"
            + "Transfer-Encoding: chunked\r\n\r\n"
            + "0\r\n"
            + "x: "
      })
  void anEndlessLineEndsTheConnection(String begin) throws Exception {
    try (var socket = connect()) {
      var out = socket.getOutputStream();
      out.write(begin.getBytes(US_ASCII));
      byte[] more = "a".repeat(10_000).getBytes(US_ASCII);
      assertThatThrownBy(
              () -> {
                for (long end = System.nanoTime() + TIMEOUT; System.nanoTime() < end; ) {
                  out.write(more);
                }
              })
          .isInstanceOf(SocketException.class);
    }
    assertHealthy();
  }

  /// The member stops reading from a client that does not read its answers.
  @Test
  void requestsWithoutReadingAreNotAnsweredWithoutEnd() throws Exception {
    var put =
        PutRequest.newBuilder()
            .setKey(Bytes.of("large"))
            .setValue(ByteString.copyFrom(new byte[1_000_000]))
            .build();
    assertThat(member.kv(Member.TIMEOUT).put(put).hasHeader()).isTrue();
    var body = "{\"key\":\"bGFyZ2U=\"}";
    var request =
        "POST /v3/kv/range HTTP/1.1\r\nHost: localhost\r\nContent-Length: "
            + body.length()
            + "\r\n\r\n"
            + body;
    List<Socket> sockets = new ArrayList<>();
    for (int i = 0; i < 40; i++) {
      var socket = connect();
      socket.setReceiveBufferSize(1000);
      socket.getOutputStream().write(request.repeat(100).getBytes(US_ASCII));
      sockets.add(socket);
    }
    assertHealthy();
    assertThat(member.kv(Member.TIMEOUT).put(put).hasHeader()).isTrue();
    for (var socket : sockets) {
      socket.close();
    }
  }

  /// Unfinished bodies that exceed the heap wait in their sockets, or are rejected.
  @Test
  void unfinishedBodiesTakeBoundedMemory() throws Exception {
    var begin = "POST /v3/kv/put HTTP/1.1\r\nHost: localhost\r\nContent-Length: 2000000\r\n\r\n";
    byte[] half = new byte[1_000_000];
    List<Socket> sockets = new ArrayList<>();
    for (int i = 0; i < 200; i++) {
      sockets.add(connect());
      try {
        sockets.getLast().getOutputStream().write(begin.getBytes(US_ASCII));
        sockets.getLast().getOutputStream().write(half);
      } catch (SocketException rejected) {
        // It holds no memory then.
      }
    }
    assertHealthy();
    for (var socket : sockets) {
      socket.close();
    }

    // The memory of those bodies is returned.
    var large = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("after"));
    var _ = member.kv(Member.TIMEOUT).put(large.setValue(ByteString.copyFrom(half)).build());
    assertThat(member.logLines("OutOf")).isEmpty();
  }
}
