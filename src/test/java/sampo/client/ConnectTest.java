package sampo.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sampo.api.grpc.ClientPort;
import sampo.config.InvalidSettings;
import sampo.etcd.EtcdException;
import sampo.tls.CertificateSource;
import sampo.tls.InvalidTls;
import sampo.tls.LiveTls;
import sampo.tls.TestCa;
import sampo.tls.TlsProtocols;
import sampo.tls.TlsSettings;
import sampo.tools.probe.RootUser;

/// The client of an application that does not know Pekko.
@Timeout(120)
final class ConnectTest {

  private static final Duration LONG = Duration.ofSeconds(60);
  private static final ClientPort PORT = new ClientPort();
  private static final String ENDPOINT = "127.0.0.1:" + PORT.port();

  @AfterAll
  static void stop() {
    PORT.close();
  }

  private static <T> T get(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  private static SampoClientBuilder builder() {
    return SampoClient.builder().timeout(LONG).attemptTimeout(LONG);
  }

  private static List<Thread> threadsSince(Set<Thread> before) {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> !before.contains(thread))
        .filter(thread -> thread.getName().startsWith("sampo-client-"))
        .toList();
  }

  private static void assertIsClosed(CompletionStage<?> call) {
    assertThatThrownBy(() -> get(call))
        .cause()
        .isInstanceOf(ClientException.Closed.class)
        .hasMessage("this client is closed");
  }

  @Test
  void closeEndsThreadsWatchesAndLaterCalls() {
    var before = Thread.getAllStackTraces().keySet();
    var client = SampoClient.connect("http://" + ENDPOINT + "/, " + ENDPOINT).withTimeout(LONG);
    get(client.put("closed", "1"));
    var watch = client.watch("closed", _ -> {});
    get(watch.started());
    assertThat(threadsSince(before)).isNotEmpty().allMatch(Thread::isDaemon);
    client.close();
    client.close();
    assertIsClosed(watch.ended());
    assertIsClosed(client.get("closed"));
    assertIsClosed(client.put("closed", "2"));
    assertIsClosed(client.transaction().put("closed", "2").run());
    assertIsClosed(client.counter("count").increment());
    assertIsClosed(client.openSession(LONG));
    assertIsClosed(client.watch("closed", _ -> {}).started());
    // Idle threads of an open client would stay for ever.
    await().until(() -> threadsSince(before), List::isEmpty);
  }

  @Test
  void aCallbackCanCloseItsClient() {
    var client = builder().endpoints(ENDPOINT).connect();
    var closed = new CompletableFuture<Void>();
    client.watch(
        "any",
        _ -> {
          client.close();
          closed.complete(null);
        });
    closed.join();
    assertIsClosed(client.get("any"));
  }

  @Test
  void aCallbackGetsEachChangeInOrderAndMayWaitForTheClient() {
    List<String> seen = new CopyOnWriteArrayList<>();
    try (var client = builder().endpoints(ENDPOINT).connect()) {
      var numbers = client.keySpace("numbers/", Codec.UTF8, Codec.UTF8);
      var watch =
          client.subscribe(
              numbers.listAndWatch(),
              change -> {
                if (change instanceof KeySpace.Change.Put<String, String> put) {
                  get(client.get("any"));
                  seen.add(put.value());
                }
              });
      get(watch.started());
      var values = IntStream.range(0, 20).mapToObj(String::valueOf).toList();
      values.forEach(value -> get(numbers.put("n", value)));
      await().until(() -> seen, values::equals);
      watch.close();
      watch.close();
      get(watch.ended());
    }
  }

  @Test
  void aCallbackThatThrowsEndsItsWatch() {
    var bug = new IllegalStateException("a bug of the application");
    try (var client = builder().endpoints(ENDPOINT).connect()) {
      var watch =
          client.listAndWatch(
              "any",
              _ -> {
                throw bug;
              });
      assertThatThrownBy(() -> get(watch.ended())).cause().isSameAs(bug);
    }
  }

  @Test
  void aUserLogsIn() {
    try (var secured = new ClientPort()) {
      RootUser.enableAuth(secured.channel());
      var builder = builder().endpoints("127.0.0.1:" + secured.port());
      try (var anonymous = builder.connect();
          var root = builder.user(RootUser.NAME, RootUser.NAME).connect()) {
        get(root.put("a", "1"));
        assertThatThrownBy(() -> get(anonymous.watch("a", _ -> {}).ended()))
            .hasCauseInstanceOf(EtcdException.class);
      }
    }
  }

  @Test
  void certificatesImplyTls(@TempDir Path directory) {
    var ca = new TestCa("ca");
    ca.issue("both").write(directory, "both");
    var trusted = directory.resolve("ca.pem");
    TestCa.write(trusted, ca.pem());
    var certificate = directory.resolve("both.pem");
    var key = directory.resolve("both-key.pem");
    var files = new CertificateSource.Files(certificate, key, null, null, trusted, null);
    var server = new TlsSettings(files, true, List.of(), List.of(), TlsProtocols.defaults());
    var options = new LiveTls.Options(LONG, 1);
    try (var tls = LiveTls.open("client", server, directory, List.of(), options);
        var secure = new ClientPort(LONG, tls);
        var client =
            builder()
                .endpoints("localhost:" + secure.port())
                .trustedCertificates(trusted)
                .clientCertificate(certificate, key)
                .connect()) {
      assertThat(get(client.put("a", "1")).getHeader().getRevision()).isEqualTo(2);
    }
  }

  @Test
  void aTimeoutCanBeEndless() {
    var forever = ChronoUnit.FOREVER.getDuration();
    try (var client = builder().endpoints(ENDPOINT).timeout(forever).connect()) {
      get(client.put("endless", "1"));
      get(client.withTimeout(forever).put("endless", "2"));
      get(client.withTimeout(Duration.ofDays(365)).get("endless"));
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "localhost",
        "localhost:",
        ":2379",
        "localhost:0",
        "localhost:65536",
        "ftp://localhost:2379",
        "http://localhost:2379/v3",
        "localhost:2379 localhost:2381"
      })
  void anInvalidEndpointIsRejected(String endpoint) {
    assertThatThrownBy(() -> SampoClient.connect(endpoint))
        .isInstanceOf(ClientException.WrongAddress.class)
        .hasMessageContaining(endpoint)
        .hasMessageContaining("write host:2379");
  }

  private static void assertIsRejected(SampoClientBuilder builder, String message) {
    assertThatThrownBy(builder::connect)
        .isInstanceOf(InvalidSettings.class)
        .hasMessageContaining(message);
  }

  @Test
  void settingsWithoutAnEffectAreRejectedAndLeaveNoThreads() {
    var before = Thread.getAllStackTraces().keySet();
    var file = Path.of("missing.pem");
    assertIsRejected(builder().endpoints(" "), "has neither");
    assertIsRejected(builder().endpoints(ENDPOINT).contactPoints(ENDPOINT), "has both");
    assertIsRejected(builder().contactPoints(ENDPOINT).trustedCertificates(file), "no effect");
    assertIsRejected(builder().endpoints(ENDPOINT).peerSecretFile(file), "no effect");
    assertIsRejected(builder().endpoints("http://" + ENDPOINT).trustedCertificates(file), "https");
    assertIsRejected(
        builder().endpoints(ENDPOINT).setting("pekko.remote.artery.canonical.port", 1),
        "no effect");
    assertIsRejected(builder().endpoints(ENDPOINT).timeout(Duration.ZERO), "positive");
    assertIsRejected(
        builder().endpoints(ENDPOINT).setting("sampo.client.retry-pause", "soon"), "retry-pause");
    for (var name : List.of("timeout", "sampo.client.timeuot", "pekko.remote.port", "pekko..")) {
      assertThatThrownBy(() -> builder().setting(name, 1))
          .isInstanceOf(InvalidSettings.class)
          .hasMessageContaining(name);
    }
    assertThatThrownBy(builder().endpoints(ENDPOINT).trustedCertificates(file)::connect)
        .isInstanceOf(InvalidTls.class);
    assertThatThrownBy(builder().contactPoints(ENDPOINT).peerSecretFile(file)::connect)
        .isInstanceOf(InvalidTls.class);
    await().until(() -> threadsSince(before), List::isEmpty);
  }
}
