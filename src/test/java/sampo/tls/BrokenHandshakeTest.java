package sampo.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;
import process.fixture.Member;
import process.fixture.MemberFlags;
import process.fixture.Ports;
import sampo.api.ConnectionLimit;
import sampo.fixture.LongTimeouts;
import sampo.fixture.Nodes;

/// A process that goes away during a TLS handshake, as at its restart, has not been rejected. This
/// class finds a warning about it, which would send the operator to the certificates.
@Tag("slow")
@ExtendWith(LongTimeouts.class)
final class BrokenHandshakeTest {

  /// The member may notice a reset when it reads or when it writes. While it computes its response
  /// to the first of so many connections, the others are reset.
  private static final int RESETS = 60;

  /// A record of a handshake, with an empty message of a type that TLS does not have.
  private static final byte[] UNKNOWN_MESSAGE = {22, 3, 3, 0, 4, 99, 0, 0, 0};

  /// The start of a key share for secp256r1: the group, the length, and the form of the point.
  private static final String UNCOMPRESSED_POINT = "00 17 00 41 04";

  private static final String COMPRESSED_POINT = "00 17 00 41 02";

  private final int peerPort = Ports.free();
  private final int clientPort = Ports.free();
  private final int metricsPort = Ports.free();
  private final Logger logger = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
  private final ListAppender<ILoggingEvent> log = new ListAppender<>();
  @TempDir private Path directory;

  @BeforeEach
  void followTheLog() {
    log.list = new CopyOnWriteArrayList<>();
    log.start();
    logger.addAppender(log);
  }

  @AfterEach
  void leaveTheLog() {
    logger.detachAppender(log);
  }

  @ParameterizedTest
  @ValueSource(strings = {"peer", "client", "metrics"})
  void onlyARejectionIsLogged(String name) throws Exception {
    assertThat(rejectionsAt(name, RESETS, UNKNOWN_MESSAGE))
        .singleElement()
        .asString()
        .contains("Unknown handshake type");
  }

  /// The JDK reports this with an `IOException`, as a socket reports a reset.
  @ParameterizedTest
  @ValueSource(strings = {"peer", "client", "metrics"})
  void aRejectedPointFormatIsLogged(String name) throws Exception {
    var hex = HexFormat.ofDelimiter(" ");
    String hello = hex.formatHex(clientHello()).replace(UNCOMPRESSED_POINT, COMPRESSED_POINT);

    assertThat(rejectionsAt(name, 0, hex.parseHex(hello)))
        .singleElement()
        .asString()
        .contains("internal_error");
  }

  /// On a socket, chance decides whether the write or a read finds the reset.
  @Test
  void aResponseThatCannotBeWrittenIsNotLogged() throws Exception {
    var ca = new TestCa("ca");
    var engine = ca.client(ca.issue("member")).createSSLEngine();
    engine.setUseClientMode(false);
    var tls = new SslHandler(engine);
    tls.setHandshakeTimeoutMillis(0);
    var reset =
        new ChannelOutboundHandlerAdapter() {
          @Override
          public void write(ChannelHandlerContext context, Object bytes, ChannelPromise written) {
            ReferenceCountUtil.release(bytes);
            written.setFailure(new IOException("Broken pipe"));
          }
        };
    var channel = new EmbeddedChannel(reset, tls);
    channel.writeInbound(Unpooled.wrappedBuffer(clientHello()));
    var failure = tls.handshakeFuture().cause();
    assertThat(failure).isInstanceOf(SSLException.class);

    new ConnectionLimit(1).handshakeFailed(channel.remoteAddress(), failure);

    assertThat(rejections()).isEmpty();
  }

  /// A port logs one rejection in ten seconds, so the rejected connection must be the last: it
  /// follows a response to a handshake that has begun after the resets.
  private List<String> rejectionsAt(String name, int resets, byte[] rejected) throws Exception {
    int port = Map.of("peer", peerPort, "client", clientPort, "metrics", metricsPort).get(name);
    byte[] hello = clientHello();
    try (var _ = Nodes.start(flags())) {
      for (int i = 0; i < resets; i++) {
        try (var socket = send(port, hello)) {
          socket.setSoLinger(true, 0);
        }
      }
      try (var socket = send(port, hello)) {
        assertThat(socket.getInputStream().read()).as("the type of a record").isEqualTo(22);
      }
      try (var _ = send(port, rejected)) {
        await().until(() -> !rejections().isEmpty());
      }
    }
    return rejections();
  }

  private static Socket send(int port, byte[] bytes) throws IOException {
    var socket = new Socket(InetAddress.getLoopbackAddress(), port);
    socket.setSoTimeout((int) Member.TIMEOUT.toMillis());
    socket.getOutputStream().write(bytes);
    return socket;
  }

  private MemberFlags flags() {
    new TestCa("ca").issue("member").write(directory, "m1");
    String peerUrl = "https://127.0.0.1:" + peerPort;
    return new MemberFlags("m1", directory.resolve("data"), clientPort, peerPort, "", List.of())
        .inCluster("m1=" + peerUrl)
        .with(
            "--listen-peer-urls=" + peerUrl,
            "--initial-advertise-peer-urls=" + peerUrl,
            "--listen-client-urls=https://127.0.0.1:" + clientPort,
            "--advertise-client-urls=https://127.0.0.1:" + clientPort,
            "--listen-metrics-urls=https://127.0.0.1:" + metricsPort,
            "--cert-file=" + directory.resolve("m1.pem"),
            "--key-file=" + directory.resolve("m1-key.pem"),
            "--peer-cert-file=" + directory.resolve("m1.pem"),
            "--peer-key-file=" + directory.resolve("m1-key.pem"));
  }

  private static byte[] clientHello() throws IOException, GeneralSecurityException {
    var engine = SSLContext.getDefault().createSSLEngine();
    engine.setUseClientMode(true);
    var parameters = engine.getSSLParameters();
    parameters.setNamedGroups(new String[] {"secp256r1"});
    engine.setSSLParameters(parameters);
    var hello = ByteBuffer.allocate(1 << 16);
    engine.wrap(ByteBuffer.allocate(0), hello);
    return Arrays.copyOf(hello.array(), hello.position());
  }

  private List<String> rejections() {
    return log.list.stream()
        .map(ILoggingEvent::getFormattedMessage)
        .filter(line -> line.startsWith("rejected connection"))
        .toList();
  }
}
