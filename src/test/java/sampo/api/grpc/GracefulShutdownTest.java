package sampo.api.grpc;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.time.Duration;
import java.util.HexFormat;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import process.fixture.Member;
import sampo.api.LingeringClose;
import sampo.api.grpc.call.InFlightCalls;
import sampo.etcd.etcdserverpb.KVGrpc;
import sampo.etcd.etcdserverpb.LeaseGrpc;
import sampo.etcd.etcdserverpb.LeaseKeepAliveRequest;
import sampo.etcd.etcdserverpb.MaintenanceGrpc;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.SnapshotRequest;
import sampo.etcd.etcdserverpb.WatchCreateRequest;
import sampo.etcd.etcdserverpb.WatchGrpc;
import sampo.etcd.etcdserverpb.WatchRequest;
import sampo.etcd.v3lockpb.LockGrpc;
import sampo.etcd.v3lockpb.LockRequest;
import sampo.etcd.v3lockpb.LockResponse;
import sampo.fixture.ManualTime;

/// A member that shuts down completes the calls in flight and ends streams.
@Timeout(180)
final class GracefulShutdownTest {

  private static final Duration LONG = Duration.ofSeconds(40);

  /// Longer than a member waits for connections without calls.
  private static final Duration QUIET = Duration.ofMillis(1500);

  private static final String HALF_A_PUT =
      "POST /v3/kv/put HTTP/1.1\r\nHost: h\r\nContent-Length: 14\r\n\r\n{\"key\"";
  private static final String GET_VERSION = "GET /version HTTP/1.1\r\nHost: h\r\n\r\n";
  private static final String EMPTY_SETTINGS = "000000040000000000";
  private static final String PING_ACK_HEAD = "000008060100000000";
  private static final PutRequest PUT = PutRequest.newBuilder().setKey(utf8("k")).build();
  private static final LockRequest LOCK = LockRequest.newBuilder().setName(utf8("name")).build();

  private final ClientPort port = new ClientPort();
  private final ManualTime time = port.member().time();
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  @AfterEach
  void close() {
    port.close();
    http.shutdownNow();
  }

  @Test
  void callsInFlightAreAnsweredAndNewConnectionsRefused() throws Exception {
    port.member().fallSilent();
    var put = KVGrpc.newFutureStub(port.channel()).put(PUT);
    var json = post("/v3/kv/put", "{\"key\":\"ag==\"}");
    await().until(() -> port.scrape().contains(puts(2)));
    var closed = shutdown(LONG);
    await().until(this::isRefused);
    time.jump(QUIET);
    assertThat(put).isNotDone();
    assertThat(json).isNotDone();
    assertThat(closed).isNotDone();
    port.member().goOn();
    assertThat(put.get().getHeader().getRevision()).isBetween(2L, 3L);
    var answer = json.get();
    assertThat(answer.statusCode()).isEqualTo(200);
    assertThat(answer.headers().firstValue("connection")).contains("close");
    awaitEnd(closed);
  }

  @Test
  void callsThatTakeTooLongAreAborted() throws Exception {
    port.member().fallSilent();
    var put = KVGrpc.newFutureStub(port.channel()).put(PUT);
    await().until(() -> port.scrape().contains(puts(1)));
    var closed = shutdown(Duration.ofMillis(200));
    time.jump(Duration.ofMillis(200));
    assertThat(closed).isDone();
    assertThat(port.isClosed()).isFalse();
    assertThat(put.isDone()).isFalse();
    port.close();
    assertThatThrownBy(() -> put.get()).hasMessageContaining("UNAVAILABLE");
  }

  @Test
  void streamsAndWaitingLocksAreEndedImmediately() throws Exception {
    var watch = watch();
    var keepAlive = ClientStream.of(port.channel(), LeaseGrpc.getLeaseKeepAliveMethod());
    keepAlive.send(LeaseKeepAliveRequest.newBuilder().setID(1).build());
    keepAlive.next();
    lock();
    var waitingLock = LockGrpc.newFutureStub(port.channel()).lock(LOCK);
    var json = post("/v3/watch", "{\"create_request\":{\"key\":\"aw==\"}}");
    var socket = new WatchingPage();
    http.newWebSocketBuilder().buildAsync(uri("ws", "/v3/watch"), socket).get();
    await().until(() -> port.scrape().contains(watches(3)));
    await().until(() -> port.scrape().contains(started("Lock", "v3lockpb.Lock", "unary", 2)));
    awaitEnd(shutdown(LONG));
    assertStopped(watch.end());
    assertStopped(keepAlive.end());
    assertThatThrownBy(() -> waitingLock.get())
        .satisfies(failure -> assertStopped(Status.fromThrowable(failure)));
    assertThat(json.get().body()).contains("etcdserver: server stopped");
    assertThat(socket.received.get()).contains("etcdserver: server stopped");
  }

  @Test
  void streamsOpenedDuringTheShutdownAreEnded() {
    var inFlight = new InFlightCalls(time);
    var stopped = new AtomicInteger();
    inFlight.closeStreams();
    inFlight.add(stopped::incrementAndGet);
    assertThat(stopped).hasValue(1);
  }

  @Test
  void idleConnectionsAreClosedAndIncompleteRequestsServed() throws Exception {
    try (var idle = new Socket(InetAddress.getLoopbackAddress(), port.port());
        var busy = new Socket(InetAddress.getLoopbackAddress(), port.port())) {
      idle.getOutputStream().write(bytes(GET_VERSION));
      assertThat(idle.getInputStream().read()).isEqualTo('H');
      busy.getOutputStream().write(bytes(GET_VERSION + HALF_A_PUT));
      assertThat(busy.getInputStream().read()).isEqualTo('H');
      var closed = shutdown(LONG);
      assertThat(text(idle)).contains("etcdserver");
      busy.getOutputStream().write(bytes(":\"aw==\"}"));
      assertThat(text(busy)).containsPattern("(?s)200 OK.*200 OK.*connection: close");
      // The client leaves its side open.
      await()
          .until(() -> {
            time.jump(LingeringClose.LINGER);
            return port.isClosed();
          });
      awaitEnd(closed);
    }
  }

  /// gRPC 1.86.0 serves a connection for another second after its last call, so that a shutdown
  /// with a connected client always runs into the member's limit of one second. Here the client
  /// sends SETTINGS together with the acknowledgement that ends the connection. Only a server that
  /// has not closed it at once can respond to them.
  @Test
  void aConnectionWithoutCallsIsClosedWithItsLastGoAway() throws Exception {
    try (var socket = new Socket(InetAddress.getLoopbackAddress(), port.port())) {
      socket.setSoTimeout((int) Member.TIMEOUT.toMillis());
      var in = new DataInputStream(socket.getInputStream());
      var out = socket.getOutputStream();
      var hex = HexFormat.of();
      out.write(bytes("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"));
      out.write(hex.parseHex(EMPTY_SETTINGS));
      // The server's own settings, and its acknowledgement.
      RawHttp2.skipTo(RawHttp2.SETTINGS, in);
      RawHttp2.skipTo(RawHttp2.SETTINGS, in);
      var closed = shutdown(LONG);
      RawHttp2.skipTo(RawHttp2.GO_AWAY, in);
      byte[] ping = RawHttp2.skipTo(RawHttp2.PING, in);
      out.write(hex.parseHex(PING_ACK_HEAD + hex.formatHex(ping) + EMPTY_SETTINGS));
      RawHttp2.skipTo(RawHttp2.GO_AWAY, in);
      assertThat(in.readAllBytes()).as("frames after the last GOAWAY").isEmpty();
      socket.shutdownOutput();
      awaitEnd(closed);
    }
  }

  /// A snapshot is a stream that ends by itself, so it counts as a call in flight.
  @Test
  void aSnapshotInProgressIsCompleted() throws Exception {
    var kv = KVGrpc.newBlockingStub(port.channel());
    for (int i = 0; i < 8; i++) {
      kv.put(
          PutRequest.newBuilder()
              .setKey(utf8("k" + i))
              .setValue(ByteString.copyFrom(new byte[1 << 20]))
              .build());
    }
    var snapshot = ClientStream.of(port.channel(), MaintenanceGrpc.getSnapshotMethod());
    snapshot.pauseReading();
    snapshot.send(SnapshotRequest.getDefaultInstance());
    snapshot.halfClose();
    snapshot.next();
    var closed = shutdown(LONG);
    time.jump(QUIET);
    assertThat(closed).isNotDone();
    snapshot.resumeReading();
    Status end = snapshot.end();
    assertThat(end.getCode()).as("%s", end).isEqualTo(Status.Code.OK);
    awaitEnd(closed);
  }

  private LockResponse lock() {
    return LockGrpc.newBlockingStub(port.channel()).lock(LOCK);
  }

  private ClientStream<WatchRequest, ?> watch() {
    var stream = ClientStream.of(port.channel(), WatchGrpc.getWatchMethod());
    stream.send(
        WatchRequest.newBuilder()
            .setCreateRequest(WatchCreateRequest.newBuilder().setKey(utf8("k")))
            .build());
    stream.next();
    return stream;
  }

  /// Returns when the shutdown has begun to wait.
  private FutureTask<Boolean> shutdown(Duration grace) {
    var closed =
        new FutureTask<>(() -> {
          port.shutdown(grace);
          return true;
        });
    time.schedule(Duration.ZERO, Thread::startVirtualThread, closed);
    time.advance(Duration.ZERO);
    return closed;
  }

  /// The connections close without a timer of the member, and the shutdown notices that soon.
  private void awaitEnd(FutureTask<Boolean> shutdown) {
    await().until(port::isClosed);
    time.advance(Duration.ofMillis(10));
    assertThat(shutdown).succeedsWithin(Duration.ZERO);
  }

  private boolean isRefused() throws IOException {
    try (var _ = new Socket(InetAddress.getLoopbackAddress(), port.port())) {
      return false;
    } catch (ConnectException refused) {
      return true;
    }
  }

  private CompletableFuture<HttpResponse<String>> post(String path, String body) {
    var request =
        HttpRequest.newBuilder(uri("http", path))
            .POST(HttpRequest.BodyPublishers.ofString(body))
            .build();
    return http.sendAsync(request, HttpResponse.BodyHandlers.ofString());
  }

  private URI uri(String scheme, String path) {
    return URI.create(scheme + "://127.0.0.1:" + port.port() + path);
  }

  private static void assertStopped(Status status) {
    assertThat(status.getCode()).isEqualTo(Status.Code.UNAVAILABLE);
    assertThat(status.getDescription()).isEqualTo("etcdserver: server stopped");
  }

  private static String puts(int started) {
    return started("Put", "etcdserverpb.KV", "unary", started);
  }

  private static String watches(int started) {
    return started("Watch", "etcdserverpb.Watch", "bidi_stream", started);
  }

  private static String started(String method, String service, String type, int started) {
    return "grpc_server_started_total{grpc_method=\"%s\",grpc_service=\"%s\",grpc_type=\"%s\"} %d"
        .formatted(method, service, type, started);
  }

  private static String text(Socket socket) throws IOException {
    return new String(socket.getInputStream().readAllBytes(), US_ASCII);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(US_ASCII);
  }

  private static ByteString utf8(String text) {
    return ByteString.copyFromUtf8(text);
  }

  /// A web page that watches over a WebSocket.
  private static final class WatchingPage implements WebSocket.Listener {

    final CompletableFuture<String> received = new CompletableFuture<>();
    private final StringBuilder all = new StringBuilder();

    @Override
    public void onOpen(WebSocket socket) {
      socket.sendText("{\"create_request\":{\"key\":\"aw==\"}}", true);
      socket.request(100);
    }

    @Override
    public CompletionStage<?> onText(WebSocket socket, CharSequence text, boolean last) {
      all.append(text);
      return null;
    }

    @Override
    public CompletionStage<?> onClose(WebSocket socket, int code, String reason) {
      received.complete(all.toString());
      return null;
    }
  }
}
