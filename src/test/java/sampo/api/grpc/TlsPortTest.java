package sampo.api.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import io.netty.handler.ssl.SslContext;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.awaitility.Awaitility;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import process.fixture.Member;
import sampo.api.ConnectionLimit;
import sampo.api.grpc.call.Callers;
import sampo.api.grpc.port.Port;
import sampo.api.grpc.port.PortSharing;
import sampo.etcd.etcdserverpb.KVGrpc;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.fairness.Flow;
import sampo.fixture.ManualTime;
import sampo.memory.ClientMemory;
import sampo.service.request.Caller;
import sampo.tls.CertificateSource;
import sampo.tls.LiveTls;
import sampo.tls.TestCa;
import sampo.tls.TlsProtocols;
import sampo.tls.TlsSettings;

/// gRPC and HTTP over TLS on one port, over real sockets.
@Timeout(180)
final class TlsPortTest {

  private static final Duration TIMEOUT = ClientPort.TIMEOUT;

  private final TestCa ca = new TestCa("ca");
  private final TestCa.Issued server = ca.issue("server");
  @TempDir private Path folder;
  private LiveTls tls;
  private ClientPort port;

  @BeforeEach
  void open() {
    server.write(folder, "server");
    ca.issue("client").write(folder, "client");
    new TestCa("stranger").issue("client").write(folder, "stranger");
    TestCa.write(folder.resolve("ca.pem"), ca.pem());
    start(null, false);
  }

  /// @param trusted the CA of the clients' certificates; null to require none
  private void start(Path trusted, boolean clientCertAuth) {
    var files =
        new CertificateSource.Files(
            folder.resolve("server.pem"),
            folder.resolve("server-key.pem"),
            null,
            null,
            trusted,
            null);
    var settings =
        new TlsSettings(files, clientCertAuth, List.of(), List.of(), TlsProtocols.defaults());
    tls =
        LiveTls.open(
            "client", settings, folder, List.of(), new LiveTls.Options(Duration.ofMillis(10), 1));
    port = new ClientPort(TIMEOUT, tls);
  }

  private void restartWithClientCa(boolean clientCertAuth) {
    close();
    start(folder.resolve("ca.pem"), clientCertAuth);
  }

  @AfterEach
  void close() {
    port.close();
    tls.close();
  }

  @Test
  void grpcWorksOverTls() throws SSLException {
    assertThat(revisionAfterPut(clientTls(null))).isEqualTo(2);
  }

  @Test
  void aPortCanServeConnectionsWithAndWithoutTls() throws IOException {
    assertThat(revisionAfterPut(channel(clientTls(null), port.sharedPort()))).isEqualTo(2);
    var plain = NettyChannelBuilder.forAddress("localhost", port.sharedPort()).usePlaintext();
    assertThat(revisionAfterPut(plain)).isEqualTo(3);
    try (var socket = new Socket("127.0.0.1", port.sharedPort())) {
      socket.getOutputStream().write(ascii("GET /health HTTP/1.0\r\n\r\n"));
      assertThat(read(socket)).startsWith("HTTP/1.1 200 OK");
    }
  }

  private HttpRequest.Builder request(String path) {
    return HttpRequest.newBuilder(URI.create("https://localhost:" + port.port() + path));
  }

  private HttpRequest post(String path, String json) {
    return request(path).POST(BodyPublishers.ofString(json)).build();
  }

  /// A proxy sends all of these on one connection.
  @Test
  void http2ServesGrpcAndAllRoutes() throws Exception {
    try (var http = HttpClient.newBuilder().sslContext(platformContext()).build()) {
      var health = http.send(request("/health").build(), BodyHandlers.ofString());
      assertThat(health.body()).contains("\"health\":\"true\"");
      assertThat(health.version()).isEqualTo(HttpClient.Version.HTTP_2);
      var status =
          request("/etcdserverpb.Maintenance/Status")
              .header("content-type", "application/grpc+proto")
              .POST(BodyPublishers.ofByteArray(new byte[5]));
      assertThat(http.send(status.build(), BodyHandlers.ofString()).body()).contains("3.7.");
      var head = http.send(request("/version").HEAD().build(), BodyHandlers.ofString());
      assertThat(head.body()).isEmpty();
      var missing = http.send(request("/nowhere").build(), BodyHandlers.ofString());
      assertThat(missing.statusCode()).isEqualTo(404);

      var value = "A".repeat(1_200_000);
      var json = "{\"key\":\"YQ==\",\"value\":\"%s\"}".formatted(value);
      var unknownLength = BodyPublishers.fromPublisher(BodyPublishers.ofString(json));
      for (var put :
          List.of(
              post("/v3/kv/put", json),
              request("/v3/kv/put").expectContinue(true).POST(unknownLength).build())) {
        assertThat(http.send(put, BodyHandlers.ofString()).statusCode()).isEqualTo(200);
      }
      var range = http.send(post("/v3/kv/range", "{\"key\":\"YQ==\"}"), BodyHandlers.ofString());
      assertThat(range.body().contains(value)).isTrue();
    }
    awaitNoMemoryHeld();
  }

  @Test
  void http2ServesTheHeadersThatHttp1Serves() throws Exception {
    for (var version : HttpClient.Version.values()) {
      try (var http = HttpClient.newBuilder().sslContext(platformContext()).build()) {
        var large = request("/version?" + "q".repeat(8000)).header("Cookie", "c".repeat(32_000));
        var response = http.send(large.version(version).build(), BodyHandlers.discarding());
        assertThat(response.statusCode()).isEqualTo(200);
        assertThat(response.version()).isEqualTo(version);
      }
    }
    awaitNoMemoryHeld();
  }

  @Test
  void anIdleClientMayPing() throws Exception {
    var sockets = platformContext().getSocketFactory();
    try (var socket = (SSLSocket) sockets.createSocket("localhost", port.port())) {
      var parameters = socket.getSSLParameters();
      parameters.setApplicationProtocols(new String[] {"h2"});
      socket.setSSLParameters(parameters);
      var out = socket.getOutputStream();
      out.write(ascii("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"));
      out.write(HexFormat.of().parseHex("000000040000000000"));
      var in = new DataInputStream(socket.getInputStream());
      for (int i = 0; i < 8; i++) {
        out.write(HexFormat.of().parseHex("000008060000000000" + "000000000000000" + i));
        assertThat(RawHttp2.skipTo(RawHttp2.PING, in)).endsWith(i);
      }
    }
  }

  private void awaitNoMemoryHeld() {
    var memory = port.member().context().memory();
    var requests = memory.requests();
    await().until(() -> memory.held() + requests.budget().held() + requests.firstBytes() == 0);
  }

  @Test
  void overHttp2AWatchAndALargeBodyThatWaitsHoldUpNoOtherRequest() throws Exception {
    var budget = port.member().context().memory().requests().budget();
    var all = budget.claim(budget.limit(), Flow.LOCAL, () -> {});
    try (var http = HttpClient.newBuilder().sslContext(platformContext()).build()) {
      var watch = post("/v3/watch", "{\"create_request\":{\"key\":\"YQ==\"}}");
      try (var lines = http.send(watch, BodyHandlers.ofLines()).body()) {
        var events = lines.iterator();
        assertThat(events.next()).contains("\"created\":true");
        var json = "{\"key\":\"Yg==\",\"value\":\"%s\"}".formatted("A".repeat(1_000_000));
        var large = http.sendAsync(post("/v3/kv/put", json), BodyHandlers.ofString());
        await().until(() -> budget.waiting() == 1);
        var _ = http.send(post("/v3/kv/put", "{\"key\":\"YQ==\"}"), BodyHandlers.discarding());
        assertThat(events.next()).contains("\"events\"");
        assertThat(port.member().context().memory().calls().held()).isLessThan(300_000);
        all.release();
        assertThat(large.join().statusCode()).isEqualTo(200);
      }
      http.shutdownNow();
    }
    awaitNoMemoryHeld();
  }

  /// A proxy that offers both may forward gRPC.
  @Test
  void clientsThatOfferBothProtocolsGetHttp2() throws Exception {
    assertThat(negotiatedProtocol("http/1.1", "h2")).isEqualTo("h2");
    assertThat(negotiatedProtocol("http/1.1")).isEqualTo("http/1.1");
    assertThat(negotiatedProtocol("h2")).isEqualTo("h2");
  }

  @Test
  void aPortWithoutHttpPrefersHttp2AndRefusesHttp1() throws Exception {
    port.close();
    port = ClientPort.withoutHttp(TIMEOUT, tls);
    assertThat(revisionAfterPut(clientTls(null))).isEqualTo(2);
    assertThat(negotiatedProtocol("http/1.1", "h2")).isEqualTo("h2");
    assertThat(negotiatedProtocol("http/1.1")).isEqualTo("http/1.1");
    assertThat(exchange("GET /health HTTP/1.1\r\nHost: x\r\n\r\n"))
        .startsWith("HTTP/1.1 400 Bad Request\r\n")
        .contains("this port speaks gRPC within TLS, HTTP/1.1 has ports of its own");
  }

  private String negotiatedProtocol(String... protocols) throws Exception {
    try (var socket =
        (SSLSocket) platformContext().getSocketFactory().createSocket("localhost", port.port())) {
      var parameters = socket.getSSLParameters();
      parameters.setApplicationProtocols(protocols);
      socket.setSSLParameters(parameters);
      socket.startHandshake();
      return socket.getApplicationProtocol();
    }
  }

  @Test
  void withoutAlpnTheFirstBytesDecide() throws Exception {
    assertThat(exchange("GET /version HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n"))
        .startsWith("HTTP/1.1 200 OK")
        .contains("\"etcdserver\"");
    // The member closes the connection, because the first frame is not SETTINGS.
    assertThat(exchange("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" + "\0".repeat(9)))
        .doesNotContain("HTTP/1.1");
    assertThat(exchange("\0\0\0\0")).contains("speaks gRPC and HTTP/1.1 within TLS");
  }

  @Test
  void connectionsWithoutTlsAreRefusedInPlainText() throws IOException {
    try (var socket = new Socket("127.0.0.1", port.port())) {
      socket.getOutputStream().write(ascii("GET /health HTTP/1.1\r\nHost: x\r\n\r\n"));
      assertThat(read(socket))
          .startsWith("HTTP/1.1 400 Bad Request\r\n")
          .contains("this port speaks TLS only, use https");
    }
  }

  @Test
  void connectionsWithoutACompleteHandshakeAreClosed() throws Exception {
    try (var socket = new Socket("127.0.0.1", port.port())) {
      assertThat(port.readUntilTimeout(socket)).isEmpty();
    }
    port.close();
    port = new ClientPort(Duration.ofMillis(300), tls);
    assertThat(port.abandonHandshake(new byte[] {22, 3, 1, 2, 0, 1, 0})).hasSizeLessThan(20);
  }

  @Test
  void silentConnectionsAreClosedAfterTheHandshake() throws Exception {
    for (var sent : List.of("", "GET /version HTTP/1.1\r\nHost: x\r\n")) {
      try (var socket = send(sent)) {
        assertThat(port.readUntilTimeout(socket)).isEmpty();
      }
    }
  }

  @Test
  void oversizedHeadersAreRefusedOverTls() throws Exception {
    assertThat(exchange("GET /health HTTP/1.1\r\nX-Long: " + "x".repeat(40_000) + "\r\n\r\n"))
        .startsWith("HTTP/1.1 4");
  }

  @Test
  void serverCertificatesOfAnotherCaAreRejected() {
    TestCa.write(folder.resolve("ca.pem"), new TestCa("ca").pem());
    assertThatThrownBy(() -> revisionAfterPut(clientTls(null)))
        .isInstanceOf(StatusRuntimeException.class);
  }

  @Test
  void clientsNeedACertificateOfTheCa() throws SSLException {
    restartWithClientCa(false);
    assertThat(revisionAfterPut(clientTls("client"))).isEqualTo(2);
    assertThatThrownBy(() -> revisionAfterPut(clientTls("stranger")))
        .isInstanceOf(StatusRuntimeException.class);
    assertThatThrownBy(() -> revisionAfterPut(clientTls(null)))
        .isInstanceOf(StatusRuntimeException.class);
  }

  @Test
  void connectionsSurviveAReloadOfCertificates() throws Exception {
    var channel = channel(clientTls(null), port.port()).build();
    var kv = KVGrpc.newBlockingStub(channel);
    kv.range(RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).build());
    var next = new TestCa("next");
    next.issue("server").write(folder, "server");
    TestCa.write(folder.resolve("ca.pem"), next.pem());
    Awaitility.await().ignoreExceptions().until(() -> revisionAfterPut(clientTls(null)) > 1);
    kv.range(RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).build());
    channel.shutdownNow();
  }

  @Test
  void aClientIsTheUserOfItsCertificate() throws Exception {
    restartWithClientCa(true);
    assertThat(callerWithCertificate("client").identity())
        .isEqualTo(new Caller.Credentials(null, "client"));
  }

  /// As in etcd: with only a trusted CA, a certificate allows a client to connect but does not make
  /// it a user.
  @Test
  void withoutClientCertAuthACertificateMakesNoUser() throws Exception {
    restartWithClientCa(false);
    assertThat(callerWithCertificate("client").identity()).isEqualTo(Caller.Credentials.NONE);
  }

  @Test
  void theGatewayRefusesUsersByCertificate() throws Exception {
    restartWithClientCa(true);
    assertThat(statuses("client")).containsExactly(200, 400, 400, 400);
    assertThat(statuses("")).as("no common name").containsExactly(200, 200, 200, 200);
    restartWithClientCa(false);
    assertThat(statuses("client")).containsExactly(200, 200, 200, 200);
  }

  private List<Integer> statuses(String commonName) throws Exception {
    var range = "{\"key\":\"YQ==\"}";
    var watch = "{\"create_request\":" + range + "}";
    var statuses = new ArrayList<Integer>();
    var context = ca.client(ca.issue(commonName));
    try (var client = HttpClient.newBuilder().sslContext(context).build()) {
      for (var path : List.of("/version", "/v3/kv/range", "/v3beta/kv/range", "/v3/watch")) {
        var request = HttpRequest.newBuilder(URI.create("https://localhost:" + port.port() + path));
        if (path.startsWith("/v3")) {
          request.POST(BodyPublishers.ofString(path.endsWith("watch") ? watch : range));
        }
        statuses.add(client.send(request.build(), BodyHandlers.ofInputStream()).statusCode());
      }
      client.shutdownNow();
    }
    return statuses;
  }

  private Caller callerWithCertificate(String name) throws Exception {
    var caller = new CompletableFuture<Caller>();
    var interceptor =
        new ServerInterceptor() {
          @Override
          public <Q, R> ServerCall.Listener<Q> interceptCall(
              ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
            caller.complete(Callers.of(call, headers, Runnable::run));
            return next.startCall(call, headers);
          }
        };
    var other =
        NettyServerBuilder.forAddress(new InetSocketAddress("localhost", 0))
            .protocolNegotiator(
                new PortSharing(
                    null,
                    TIMEOUT,
                    new Port.Socket(new InetSocketAddress(0), tls),
                    new ConnectionLimit(10),
                    ClientMemory.unlimited(),
                    new ManualTime(),
                    1 << 20))
            .addService(new HealthStatusManager().getHealthService())
            .intercept(interceptor)
            .build()
            .start();
    var channel = channel(clientTls(name), other.getPort()).build();
    HealthGrpc.newBlockingStub(channel).check(HealthCheckRequest.getDefaultInstance());
    channel.shutdownNow();
    other.shutdownNow();
    return caller.join();
  }

  private long revisionAfterPut(SslContext context) {
    return revisionAfterPut(channel(context, port.port()));
  }

  private static long revisionAfterPut(NettyChannelBuilder server) {
    var channel = server.build();
    try {
      return KVGrpc.newBlockingStub(channel)
          .withDeadlineAfter(Member.TIMEOUT)
          .put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).build())
          .getHeader()
          .getRevision();
    } finally {
      channel.shutdownNow();
    }
  }

  private static NettyChannelBuilder channel(SslContext context, int port) {
    return NettyChannelBuilder.forAddress("localhost", port).sslContext(context);
  }

  /// @param name name of the client's certificate; null for none
  private SslContext clientTls(String name) throws SSLException {
    var builder = GrpcSslContexts.forClient().trustManager(folder.resolve("ca.pem").toFile());
    if (name != null) {
      // Netty supports only PKCS#8.
      builder.keyManager(
          folder.resolve(name + ".pem").toFile(), folder.resolve(name + "-key8.pem").toFile());
    }
    return builder.build();
  }

  private SSLContext platformContext() throws Exception {
    var store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    store.setCertificateEntry(
        "server", new JcaX509CertificateConverter().getCertificate(server.certificate()));
    var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init(store);
    var context = SSLContext.getInstance("TLS");
    context.init(null, trust.getTrustManagers(), null);
    return context;
  }

  /// Sends text over TLS without ALPN, and reads until the server closes the connection.
  private Socket send(String text) throws Exception {
    var socket =
        (SSLSocket) platformContext().getSocketFactory().createSocket("localhost", port.port());
    socket.startHandshake();
    socket.getOutputStream().write(ascii(text));
    socket.getOutputStream().flush();
    return socket;
  }

  private String exchange(String text) throws Exception {
    try (var socket = send(text)) {
      return read(socket);
    }
  }

  private static String read(Socket socket) throws IOException {
    return new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }
}
