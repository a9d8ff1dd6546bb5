package sampo.api.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sampo.etcd.etcdserverpb.WatchResponse;
import sampo.fixture.AwaitTimeout;

/// Streaming calls of the JSON gateway, byte by byte.
@Timeout(180)
final class StreamsTest {

  private static final String CREATE = "{\"create_request\":{\"key\":\"YQ==\"}}";

  private GatewayFixture gateway;
  private Socket socket;
  private BufferedReader in;

  @BeforeEach
  void open() throws IOException {
    gateway = new GatewayFixture();
    socket = new Socket("127.0.0.1", gateway.port());
    socket.setSoTimeout((int) AwaitTimeout.TIMEOUT.toMillis());
    in = new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
  }

  @AfterEach
  void close() throws IOException {
    socket.close();
    gateway.close();
  }

  @Test
  void eachRequestOfTheBodyIsAnsweredWithALine() throws Exception {
    post("/v3/lease/keepalive", "{\"ID\":\"7\"} {\"ID\":\n8}");
    assertThat(statusLine()).isEqualTo("HTTP/1.1 200 OK");
    assertThat(chunk()).isEqualTo("{\"result\":{\"ID\":\"7\"}}");
    assertThat(chunk()).isEqualTo("{\"result\":{\"ID\":\"8\"}}");
    assertThat(chunk()).isEmpty();
  }

  @Test
  void theConnectionOutlivesTheStream() throws Exception {
    post("/v3/lease/keepalive", "{\"ID\":\"7\"}");
    post("/v3/lease/keepalive", "{\"ID\":\"8\"}");
    post("/v3/kv/nothing", "{}");
    for (var id : new String[] {"7", "8"}) {
      assertThat(statusLine()).isEqualTo("HTTP/1.1 200 OK");
      assertThat(chunk()).isEqualTo("{\"result\":{\"ID\":\"" + id + "\"}}");
      assertThat(chunk()).isEmpty();
    }
    assertThat(statusLine()).isEqualTo("HTTP/1.1 404 Not Found");
  }

  @Test
  void anEmptyRequestStreamHasAnEmptyResponse() throws Exception {
    post("/v3/lease/keepalive", "");
    assertThat(statusLine()).isEqualTo("HTTP/1.1 200 OK");
    assertThat(chunk()).isEmpty();
  }

  /// curl sends the whole request first and then reads for as long as the watch lasts.
  @Test
  void aWatchStaysOpenAfterTheEndOfTheRequest() throws Exception {
    post("/v3/watch", CREATE);
    assertThat(statusLine()).isEqualTo("HTTP/1.1 200 OK");
    assertThat(chunk()).isEqualTo("{\"result\":{\"created\":true}}");
    gateway.passRequestTimeout();
    gateway.watches.take().onNext(WatchResponse.newBuilder().setCanceled(true).build());
    assertThat(chunk()).isEqualTo("{\"result\":{\"canceled\":true}}");
  }

  @Test
  void aDisconnectedClientEndsItsWatch() throws Exception {
    post("/v3/watch", CREATE);
    assertThat(statusLine()).isEqualTo("HTTP/1.1 200 OK");
    socket.close();
    assertThat(gateway.watchCancelled.await(AwaitTimeout.TIMEOUT.toSeconds(), TimeUnit.SECONDS))
        .isTrue();
  }

  /// curl waits for this before it sends a large body or one whose length it does not know.
  @ParameterizedTest
  @ValueSource(
      strings = {
        "/v3/watch",
        "/v3/lease/keepalive",
        "/v3/maintenance/snapshot",
        "/v3/kv/put",
      })
  void aClientThatAsksMaySendTheBodyAtOnce(String path) throws Exception {
    send(
        "POST "
            + path
            + " HTTP/1.1\r\nHost: x\r\nExpect: 100-continue\r\nContent-Length: "
            + CREATE.length()
            + "\r\n\r\n");
    assertThat(in.readLine()).isEqualTo("HTTP/1.1 100 Continue");
    assertThat(in.readLine()).isEmpty();
    send(CREATE);
    assertThat(in.readLine()).startsWith("HTTP/1.1 ");
  }

  @Test
  void aWatchIsAnsweredBeforeTheEndOfTheRequest() throws Exception {
    send("POST /v3/watch HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n");
    sendChunk(CREATE.substring(0, 10));
    sendChunk(CREATE.substring(10));
    assertThat(statusLine()).isEqualTo("HTTP/1.1 200 OK");
    assertThat(chunk()).isEqualTo("{\"result\":{\"created\":true}}");
    sendChunk(CREATE);
    assertThat(chunk()).isEqualTo("{\"result\":{\"created\":true}}");
    assertThat(gateway.watchRequests).hasSize(2);
    send("0\r\n\r\n");
    gateway.passRequestTimeout();
    gateway.watches.take().onNext(WatchResponse.newBuilder().setCanceled(true).build());
    assertThat(chunk()).isEqualTo("{\"result\":{\"canceled\":true}}");
    assertThat(gateway.watchCancelled.getCount()).isOne();
  }

  @Test
  void malformedJsonIsRefusedAndTheConnectionOutlivesIt() throws Exception {
    for (var body : new String[] {"nonsense", "{\"create", "{\"create_request\":7}"}) {
      post("/v3/watch", body);
      assertThat(statusLine()).isEqualTo("HTTP/1.1 400 Bad Request");
      assertThat(chunk()).startsWith("{\"error\":{\"grpc_code\":3,\"http_code\":400,");
      assertThat(chunk()).isEmpty();
    }
  }

  /// Otherwise a client sends its next request on a connection that is closed.
  @Test
  void theConnectionEndsOnlyIfTheResponseSaysSo() throws Exception {
    send("POST /v3/watch HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n");
    sendChunk("nonsense");
    assertThat(in.readLine()).isEqualTo("HTTP/1.1 400 Bad Request");
    assertThat(in.lines().takeWhile(line -> !line.isEmpty())).contains("connection: close");
    assertThat(chunk()).contains("\"http_code\":400");
    assertThat(chunk()).isEmpty();
    assertThat(in.read()).isNegative();

    reopen();
    send("POST /v3/watch HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n");
    sendChunk(CREATE);
    assertThat(statusLine()).isEqualTo("HTTP/1.1 200 OK");
    chunk();
    gateway.watches.take().onCompleted();
    assertThat(chunk()).isEmpty();
    sendChunk(CREATE);
    send("0\r\n\r\n");
    post("/v3/kv/nothing", "{}");
    assertThat(statusLine()).isEqualTo("HTTP/1.1 404 Not Found");
  }

  @Test
  void aMalformedChunkIsRefused() throws Exception {
    send("POST /v3/watch HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\nzz\r\n");
    assertThat(in.readLine()).isEqualTo("HTTP/1.1 400 Bad Request");
    assertThat(in.lines().takeWhile(line -> !line.isEmpty())).contains("connection: close");
    assertThat(chunk()).contains("malformed chunk");
  }

  @Test
  void anEarlyErrorIsTheStatusOfTheResponse() throws Exception {
    post("/v3/lease/keepalive", "{\"ID\":\"99\"}");
    assertThat(statusLine()).isEqualTo("HTTP/1.1 404 Not Found");
    assertThat(chunk())
        .isEqualTo(
            "{\"error\":{\"grpc_code\":5,\"http_code\":404,\"http_status\":\"Not Found\","
                + "\"code\":5,\"message\":\"no lease \\\"99\\\"\",\"details\":[]}}");
  }

  @Test
  void aLaterErrorIsTheLastLine() throws Exception {
    post("/v3/watch", CREATE);
    assertThat(statusLine()).isEqualTo("HTTP/1.1 200 OK");
    chunk();
    gateway
        .watches
        .take()
        .onError(Status.UNAVAILABLE.withDescription("etcdserver: no leader").asException());
    assertThat(chunk()).contains("\"message\":\"etcdserver: no leader\"");
    assertThat(chunk()).isEmpty();
  }

  @Test
  void missingMethodsAreUnimplemented() throws Exception {
    post("/v3/election/observe", "{}");
    assertThat(statusLine()).isEqualTo("HTTP/1.1 501 Not Implemented");
    assertThat(chunk()).contains("\"grpc_code\":12");
  }

  @Test
  void aClientThatDoesNotReadPausesTheService() throws Exception {
    post("/v3/maintenance/snapshot", "{}");
    Awaitility.await().until(() -> gateway.chunksSent.get() > 0);
    var seen = new AtomicInteger(-1);
    Awaitility.await()
        .pollInterval(Duration.ofMillis(300))
        .until(() -> seen.getAndSet(gateway.chunksSent.get()) == gateway.chunksSent.get());
    // The buffers of the sockets hold some megabytes.
    assertThat(gateway.chunksSent.get()).isBetween(1, GatewayFixture.CHUNKS / 2);
    assertThat(statusLine()).isEqualTo("HTTP/1.1 200 OK");
    int chunks = 0;
    while (!chunk().isEmpty()) {
      chunks++;
    }
    assertThat(chunks).isEqualTo(GatewayFixture.CHUNKS);
  }

  /// Responses must not pile up in the memory of the member.
  @Test
  void responsesToAClientThatDoesNotReadAreLimited() throws Exception {
    var refused = "POST /v3/kv/nothing HTTP/1.1\r\nHost: x\r\nContent-Length: 0\r\n\r\n";
    var sent = new AtomicInteger();
    var sender =
        Thread.startVirtualThread(() -> {
          try {
            while (sent.get() < 1_000_000) {
              send(refused.repeat(100));
              sent.addAndGet(100);
            }
          } catch (IOException closed) {
            return;
          }
        });
    var seen = new AtomicInteger(-1);
    Awaitility.await()
        .pollInterval(Duration.ofMillis(300))
        .until(() -> seen.getAndSet(sent.get()) == sent.get());
    assertThat(sent.get()).isLessThan(1_000_000);
    socket.close();
    sender.join();
  }

  @Test
  void aWebSocketReceivesTheSameLines() throws Exception {
    var lines = new LinkedBlockingQueue<String>();
    try (var client = HttpClient.newHttpClient()) {
      var webSocket =
          client
              .newWebSocketBuilder()
              .buildAsync(
                  URI.create("ws://127.0.0.1:" + gateway.port() + "/v3/watch"), new Listener(lines))
              .get(AwaitTimeout.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      webSocket.sendText(CREATE, true).get(AwaitTimeout.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      assertThat(lines.poll(AwaitTimeout.TIMEOUT.toSeconds(), TimeUnit.SECONDS))
          .isEqualTo("{\"result\":{\"created\":true}}");
      gateway.passRequestTimeout();
      webSocket.sendText(CREATE, true).get(AwaitTimeout.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      assertThat(lines.poll(AwaitTimeout.TIMEOUT.toSeconds(), TimeUnit.SECONDS))
          .isEqualTo("{\"result\":{\"created\":true}}");
      webSocket
          .sendClose(WebSocket.NORMAL_CLOSURE, "")
          .get(AwaitTimeout.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      assertThat(gateway.watchCancelled.await(AwaitTimeout.TIMEOUT.toSeconds(), TimeUnit.SECONDS))
          .isTrue();
    }
  }

  private record Listener(LinkedBlockingQueue<String> lines) implements WebSocket.Listener {
    @Override
    public CompletionStage<?> onText(WebSocket webSocket, CharSequence text, boolean last) {
      lines.add(text.toString());
      webSocket.request(1);
      return null;
    }
  }

  private void reopen() throws IOException {
    close();
    open();
  }

  private void post(String path, String body) throws IOException {
    send(
        "POST %s HTTP/1.1\r\nHost: x\r\nContent-Length: %d\r\n\r\n%s"
            .formatted(path, body.length(), body));
  }

  private void sendChunk(String text) throws IOException {
    send(Integer.toHexString(text.length()) + "\r\n" + text + "\r\n");
  }

  private void send(String text) throws IOException {
    socket.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
  }

  /// Reads the status line of the next response, and skips its headers.
  private String statusLine() throws IOException {
    var status = in.readLine();
    while (!in.readLine().isEmpty()) {
      continue;
    }
    return status;
  }

  /// Reads the next chunk, without its line feed. The last chunk is empty.
  private String chunk() throws IOException {
    int length = Integer.parseInt(in.readLine(), 16);
    var text = new char[length];
    for (int read = 0; read < length; ) {
      read += in.read(text, read, length - read);
    }
    in.readLine();
    return new String(text).stripTrailing();
  }
}
