package sampo.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.assertj.core.api.AbstractThrowableAssert;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import process.fixture.Ports;
import sampo.api.ask.AskProtocol;
import sampo.api.grpc.ClientPort;
import sampo.config.InvalidSettings;

/// A client whose settings cannot work. Its requests fail with the reason, long before their
/// timeout.
@Timeout(60)
final class UnreachableTest {

  /// Longer than a test may take.
  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  @TempDir private Path folder;
  private final TinyCluster cluster = new TinyCluster();
  private Path secret;
  private ActorSystem<Void> application = Application.start("remote");

  @BeforeEach
  void writeSecret() throws IOException {
    secret = Files.writeString(folder.resolve("secret"), "0f".repeat(32));
  }

  @AfterEach
  void stop() {
    application.terminate();
    cluster.close();
  }

  private SampoClient client(String... contacts) {
    var settings = ClientSettings.of(application.settings().config()).withTimeout(TIMEOUT);
    return SampoClient.create(application, settings.withContactPoints(contacts));
  }

  private AbstractThrowableAssert<?, ?> failureAt(String... contacts) {
    var request = client(contacts).put("a", "1").toCompletableFuture();
    return assertThatThrownBy(request::join)
        .cause()
        .isInstanceOf(ClientException.NoMemberReachable.class);
  }

  private static Config tls(Path secret) {
    return ConfigFactory.parseMap(
        Map.of(
            "sampo.client.peer-secret-file",
            secret.toString(),
            "pekko.remote.artery.transport",
            "tls-tcp",
            "pekko.remote.artery.ssl.ssl-engine-provider",
            "sampo.client.SecretEngines"));
  }

  private TinyMember memberWithSecret() {
    var config = tls(secret).withFallback(TinyMember.config("remote", 0));
    var member = new TinyMember(cluster, 1, config);
    cluster.members.add(member);
    return member;
  }

  private void useSecret(Path file) {
    application.terminate();
    application =
        ActorSystem.create(
            Behaviors.empty(),
            "application",
            tls(file).withFallback(application.settings().config()));
  }

  @Test
  void noContactPoint() {
    failureAt().hasMessageContaining("no contact points are given (sampo.client.contact-points)");
  }

  @Test
  void aHostThatNobodyKnows() {
    failureAt("x".repeat(64) + ":2380").hasMessageContaining("has an unknown host");
  }

  @Test
  void aPortWithoutAMember() {
    failureAt("127.0.0.1:" + Ports.free()).hasMessageContaining("refuses connections");
  }

  @Test
  void theClientPortOfAMember() {
    try (var port = new ClientPort()) {
      failureAt("127.0.0.1:" + port.port()).hasMessageContaining("is a client port");
    }
  }

  @Test
  void noSecret() {
    failureAt(memberWithSecret().address())
        .hasMessageContaining("has TLS, and this application has none")
        .hasMessageContaining("sampo.client.peer-secret-file");
  }

  @Test
  @Tag("slow")
  void anotherSecret() throws IOException {
    useSecret(Files.writeString(folder.resolve("other"), "1e".repeat(32)));
    failureAt(memberWithSecret().address())
        .hasMessageContaining("has another secret than this application");
  }

  @Test
  void aSecretForMembersWithoutAny() {
    useSecret(secret);
    failureAt(cluster.start().address()).hasMessageContaining("has no TLS");
  }

  @Test
  void theClientPortOfAMemberForAnApplicationWithASecret() {
    useSecret(secret);
    theClientPortOfAMember();
  }

  /// The application advertises a port at which nobody listens, as behind NAT.
  @Test
  @Tag("slow")
  void aMemberThatCannotConnectToTheApplication() {
    int advertised = Ports.free();
    try (var client =
        SampoClient.builder()
            .contactPoints(cluster.start().address())
            .setting("pekko.remote.artery.canonical.hostname", "127.0.0.1")
            .setting("pekko.remote.artery.canonical.port", advertised)
            .setting("pekko.remote.artery.bind.port", 0)
            .timeout(Duration.ofMillis(500))
            .connect()) {
      Awaitility.await()
          .untilAsserted(() ->
              assertThatThrownBy(client.get("a").toCompletableFuture()::join)
                  .hasCauseInstanceOf(ClientException.NoMemberReachable.class)
                  .hasMessageContainingAll(
                      "this application at 127.0.0.1:" + advertised,
                      "NAT",
                      "sampo.client.endpoints",
                      "sampo.client.pekko"));
    }
  }

  /// The registration as a writer ends with the timeout of the client.
  @Test
  void aWriteWithALongerTimeoutOutlastsTheRegistration() {
    var member = cluster.start();
    member.guard =
        ask -> ask.kind() != AskProtocol.Kind.REGISTER_WRITER || member.count(ask.kind()) > 1;
    var settings =
        ClientSettings.of(application.settings().config())
            .withContactPoints(member.address())
            .withTimeout(Duration.ofMillis(500));
    var put = SampoClient.create(application, settings).withTimeout(TIMEOUT).put("a", "1");
    assertThat(put.toCompletableFuture().join().getHeader().getRevision()).isEqualTo(2);
  }

  @Test
  void anotherNameOfTheHostOfAMemberWorks() {
    var client = client("localhost:" + cluster.start().port());
    var put = client.put("a", "1").toCompletableFuture().join();
    assertThat(put.getHeader().getRevision()).isEqualTo(2);
  }

  @Test
  void aSecretThatTheActorSystemDoesNotUseIsRefused() {
    application.terminate();
    application =
        Application.start(
            "remote", "own", Map.of("sampo.client.peer-secret-file", secret.toString()));
    assertThatThrownBy(() -> client("127.0.0.1:2380"))
        .isInstanceOf(InvalidSettings.class)
        .hasMessageContaining("sampo.client.peer-secret-file has no effect");
  }

  @Test
  void filesForTlsWithoutAnEndpointThatHasItAreRefused() {
    var endpoints =
        new ClientSettings.Endpoints(List.of("http://127.0.0.1:2379"), secret, null, null);
    var settings = ClientSettings.of(application.settings().config()).withEndpoints(endpoints);
    assertThatThrownBy(() -> SampoClient.create(application, settings))
        .isInstanceOf(InvalidSettings.class)
        .hasMessageContaining("sampo.client.tls has no effect");
  }

  @Test
  void endpointsWithTheWrongScheme() {
    try (var port = new ClientPort()) {
      var urls = List.of("https://127.0.0.1:" + port.port());
      var settings =
          ClientSettings.of(application.settings().config())
              .withTimeout(TIMEOUT)
              .withEndpoints(new ClientSettings.Endpoints(urls, null, null, null));
      var request = SampoClient.create(application, settings).get("a").toCompletableFuture();
      assertThatThrownBy(request::join).hasMessageContaining("has no TLS");
    }
  }
}
