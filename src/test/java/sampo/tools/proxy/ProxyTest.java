package sampo.tools.proxy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static process.fixture.Member.TIMEOUT;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import process.fixture.Ports;
import sampo.api.grpc.ClientPort;
import sampo.etcd.etcdserverpb.KVGrpc;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.tls.CertificateSource;
import sampo.tls.ClientContext;
import sampo.tls.LiveTls;
import sampo.tls.TestCa;
import sampo.tls.TlsProtocols;
import sampo.tls.TlsSettings;
import sampo.tools.client.Endpoint;

/// Clients that are connected to a proxy, over real sockets.
final class ProxyTest {

  private static final Duration RETRY_DELAY = Duration.ofMinutes(1);
  private static final ByteString KEY = ByteString.copyFromUtf8("key");

  private final Deque<AutoCloseable> opened = new ArrayDeque<>();
  private final AtomicLong now = new AtomicLong();
  @TempDir private Path folder;

  @AfterEach
  void close() throws Exception {
    while (!opened.isEmpty()) {
      opened.pop().close();
    }
  }

  private <T extends AutoCloseable> T open(T resource) {
    opened.push(resource);
    return resource;
  }

  private static Endpoint endpoint(int port) {
    return new Endpoint("127.0.0.1", port, false);
  }

  private EndpointPool pool(Endpoint... members) {
    return new EndpointPool(List.of(members), new Dialer(null, TIMEOUT), RETRY_DELAY, now::get);
  }

  private ProxyPort listen(int maxConnections, ProxyPort.Service service) throws IOException {
    var any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    return open(ProxyPort.open(any, maxConnections, service));
  }

  private KVGrpc.KVBlockingStub clientOf(ProxyPort proxy) {
    return stub(NettyChannelBuilder.forAddress("127.0.0.1", proxy.port()).usePlaintext().build());
  }

  private KVGrpc.KVBlockingStub stub(ManagedChannel channel) {
    opened.push(channel::shutdownNow);
    return KVGrpc.newBlockingStub(channel);
  }

  private static void putAndGet(KVGrpc.KVBlockingStub client, String value) {
    var put = PutRequest.newBuilder().setKey(KEY).setValue(ByteString.copyFromUtf8(value));
    assertThat(client.put(put.build()).getHeader().getRevision()).isPositive();
    var range = client.range(RangeRequest.newBuilder().setKey(KEY).build());
    assertThat(range.getKvs(0).getValue().toStringUtf8()).isEqualTo(value);
  }

  @Test
  void aMemberThatCannotBeReachedIsLeftOutForAWhile() throws IOException {
    var member = open(new ClientPort(TIMEOUT));
    var down = endpoint(Ports.free());
    var up = endpoint(member.port());
    var pool = pool(down, up);
    putAndGet(clientOf(listen(10, new TcpProxy(pool))), "through the gateway");
    assertThat(List.of(pool.inTurn(), pool.inTurn())).containsOnly(List.of(up, down));
    now.addAndGet(RETRY_DELAY.toNanos());
    assertThat(List.of(pool.inTurn(), pool.inTurn()))
        .containsExactlyInAnyOrder(List.of(up, down), List.of(down, up));
  }

  @Test
  void withoutAMemberTheConnectionIsClosed() throws IOException {
    var client = clientOf(listen(10, new TcpProxy(pool(endpoint(Ports.free())))));
    assertThatThrownBy(() -> putAndGet(client, "lost"))
        .isInstanceOf(StatusRuntimeException.class)
        .hasMessageContaining("UNAVAILABLE");
  }

  @Test
  void connectionsAboveTheLimitWaitUntilOthersAreClosed() throws IOException {
    var member = open(new ClientPort(TIMEOUT));
    var proxy = listen(1, new GrpcProxy(pool(endpoint(member.port())), null, TIMEOUT));
    var first = open(new Socket("127.0.0.1", proxy.port()));
    try (var second = new Socket("127.0.0.1", proxy.port())) {
      second.getOutputStream().write("GET /proxy/health HTTP/1.1\r\n\r\n".getBytes(ISO_8859_1));
      second.setSoTimeout(100);
      assertThatThrownBy(() -> second.getInputStream().read())
          .isInstanceOf(SocketTimeoutException.class);
      first.close();
      second.setSoTimeout((int) TIMEOUT.toMillis());
      assertThat(second.getInputStream().readAllBytes()).isNotEmpty();
    }
  }

  @Test
  void theEndpointsCanBeReplaced() throws IOException {
    var member = open(new ClientPort(TIMEOUT));
    var pool = pool(endpoint(Ports.free()));
    var client = clientOf(listen(10, new GrpcProxy(pool, null, TIMEOUT)));
    pool.replace(List.of());
    assertThat(pool.endpoints()).hasSize(1);
    pool.replace(List.of(endpoint(member.port())));
    putAndGet(client, "through the new endpoint");
  }

  @Test
  void httpAndGrpcAreForwardedAndOnlyTheHealthOfTheProxyIsItsOwn() throws IOException {
    var member = new ClientPort(TIMEOUT);
    var proxy = listen(10, new GrpcProxy(pool(endpoint(member.port())), null, TIMEOUT));
    putAndGet(clientOf(proxy), "through the proxy");
    assertThat(get(proxy, "/version")).contains("200 OK").contains("etcdserver");
    assertThat(get(proxy, "/proxy/health"))
        .startsWith("HTTP/1.1 200 OK\r\n")
        .endsWith("\r\n\r\n{\"health\":\"true\",\"reason\":\"\"}");
    member.close();
    assertThat(get(proxy, "/proxy/health"))
        .startsWith("HTTP/1.1 503 ")
        .endsWith("{\"health\":\"false\",\"reason\":\"no member can be reached\"}");
  }

  private static String get(ProxyPort proxy, String path) throws IOException {
    try (var socket = new Socket("127.0.0.1", proxy.port())) {
      var request = "GET " + path + " HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n";
      socket.getOutputStream().write(request.getBytes(ISO_8859_1));
      return new String(socket.getInputStream().readAllBytes(), ISO_8859_1);
    }
  }

  @Test
  void eitherSideMayUseTls() throws IOException {
    var ca = new TestCa("ca");
    TestCa.write(folder.resolve("ca.pem"), ca.pem());
    ca.issue("any").write(folder, "any");
    var member = open(new ClientPort(TIMEOUT, tls("any")));
    var context = ClientContext.of(file("ca"), file("any"), file("any-key"), false);
    var secure = new Endpoint("localhost", member.port(), true);
    var pool =
        new EndpointPool(
            List.of(secure), new Dialer(context.context(), TIMEOUT), RETRY_DELAY, now::get);

    putAndGet(clientOf(listen(10, new GrpcProxy(pool, null, TIMEOUT))), "TLS to the member");

    var proxy = listen(10, new GrpcProxy(pool, tls("any"), TIMEOUT));
    putAndGet(stub(secureChannel(proxy, context)), "TLS on both sides");
    var stranger = ClientContext.of(file("ca"), null, null, false);
    assertThatThrownBy(() -> putAndGet(stub(secureChannel(proxy, stranger)), "no certificate"))
        .isInstanceOf(StatusRuntimeException.class);
  }

  private Path file(String name) {
    return folder.resolve(name + ".pem");
  }

  private LiveTls tls(String name) {
    var files =
        new CertificateSource.Files(file(name), file(name + "-key"), null, null, file("ca"), null);
    return open(
        LiveTls.open(
            "client",
            new TlsSettings(files, false, List.of(), List.of(), TlsProtocols.defaults()),
            folder,
            List.of(),
            new LiveTls.Options(TIMEOUT, 1)));
  }

  private static ManagedChannel secureChannel(ProxyPort proxy, ClientContext context)
      throws IOException {
    var tls = GrpcSslContexts.forClient().trustManager(context.trust());
    var keys = context.keys().isEmpty() ? null : context.keys().getFirst();
    return NettyChannelBuilder.forAddress("localhost", proxy.port())
        .sslContext((keys == null ? tls : tls.keyManager(keys)).build())
        .build();
  }

  @Test
  void largeTransfersArriveWhole() throws Exception {
    byte[] sent = new byte[5 << 20];
    new SplittableRandom(1).nextBytes(sent);
    try (var echo = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Thread.ofVirtual()
          .start(() -> {
            try (var socket = echo.accept()) {
              socket.getInputStream().transferTo(socket.getOutputStream());
            } catch (IOException failed) {
              throw new UncheckedIOException(failed);
            }
          });
      var proxy = listen(10, new TcpProxy(pool(endpoint(echo.getLocalPort()))));
      try (var client = new Socket("127.0.0.1", proxy.port())) {
        Thread.ofVirtual()
            .start(() -> {
              try {
                client.getOutputStream().write(sent);
                client.shutdownOutput();
              } catch (IOException failed) {
                throw new UncheckedIOException(failed);
              }
            });
        assertThat(client.getInputStream().readAllBytes()).isEqualTo(sent);
      }
    }
  }
}
