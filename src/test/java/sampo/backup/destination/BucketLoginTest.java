package sampo.backup.destination;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import process.fixture.Processes;
import process.fixture.Program;
import process.fixture.S3Server;
import sampo.backup.destination.FaultyLink.Step;
import sampo.tls.TestCa;

/// A command logs in as the AWS tools do. It is a process, because the SDK reads the environment. A
/// server with a private CA has the place of STS and of SSO.
///
/// This class finds a source of credentials whose classes the jar lacks, or that ignores the proxy
/// or the CA.
@Tag("process")
@Tag("slow")
final class BucketLoginTest {

  /// As k3s names its snapshots.
  private static final String OBJECT = "etcd-snapshot-node1-1798343463";

  /// The SHA-1 of the session's name, `work`.
  private static final String TOKEN_FILE = "e274eeff768c6396088ec6eb091f4bf4d47ab1e0.json";

  @TempDir Path home;
  private S3Server store;
  private HttpsServer logins;
  private Map<String, String> environment;

  @BeforeEach
  void start() throws IOException {
    Path bucket = Files.createDirectories(home.resolve("s3").resolve(S3Server.BUCKET));
    Files.copy(Path.of("src/test/resources/released/2/backup.zip"), bucket.resolve(OBJECT));
    store = new S3Server(home.resolve("s3"));
    var ca = new TestCa("logins");
    logins = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    logins.setHttpsConfigurator(new HttpsConfigurator(ca.client(ca.issue("logins"))));
    logins.createContext("/", this::respond);
    logins.start();
    environment = new HashMap<>(store.environment());
    environment.put("AWS_ACCESS_KEY_ID", "");
    environment.put("AWS_REGION", "us-east-1");
    environment.put("AWS_CA_BUNDLE", Files.writeString(home.resolve("ca"), ca.pem()).toString());
    for (String service : List.of("STS", "SSO", "SSO_OIDC")) {
      environment.put(
          "AWS_ENDPOINT_URL_" + service, "https://localhost:" + logins.getAddress().getPort());
    }
  }

  @AfterEach
  void stop() {
    if (store != null) {
      store.close();
      logins.stop(0);
    }
  }

  /// SSO grants the key of the store, and STS rejects every token.
  private void respond(HttpExchange exchange) throws IOException {
    boolean isSso = exchange.getRequestURI().getPath().equals("/federation/credentials");
    var key = store.environment();
    String body =
        isSso
            ? """
            {"roleCredentials": {"accessKeyId": "%s", "secretAccessKey": "%s",
              "sessionToken": "t", "expiration": 4102444800000}}\
            """
                .formatted(key.get("AWS_ACCESS_KEY_ID"), key.get("AWS_SECRET_ACCESS_KEY"))
            : "<ErrorResponse><Error><Code>AccessDenied</Code><Message>no trust</Message></Error>"
                + "</ErrorResponse>";
    try (exchange) {
      exchange.getRequestBody().readAllBytes();
      exchange.sendResponseHeaders(isSso ? 200 : 403, body.length());
      exchange.getResponseBody().write(body.getBytes(UTF_8));
    }
  }

  private Processes.Result status() {
    var words = new ArrayList<>(Program.client());
    words.addAll(List.of("snapshot", "status", "s3://" + S3Server.BUCKET + "/" + OBJECT));
    return Processes.run(environment, "", words);
  }

  @Test
  void aRejectedWebIdentityHasTheWordsOfSts() throws IOException {
    Path token = Files.writeString(home.resolve("token"), "token");
    environment.put("AWS_WEB_IDENTITY_TOKEN_FILE", token.toString());
    environment.put("AWS_ROLE_ARN", "arn:aws:iam::123456789012:role/sampo");
    assertThat(status().err())
        .contains("AWS_WEB_IDENTITY_TOKEN_FILE", "403 AccessDenied: no trust");
  }

  @Test
  void aProfileOfSsoLogsInThroughAProxyAndReadsAnObjectOfAnyName() throws IOException {
    String profile =
        """
        [profile operator]
        sso_session = work
        sso_account_id = 123456789012
        sso_role_name = reader
        [sso-session work]
        sso_region = us-east-1
        sso_start_url = https://localhost/start
        """;
    Files.writeString(
        Files.createDirectories(home.resolve(".aws/sso/cache")).resolve(TOKEN_FILE),
        "{\"accessToken\": \"t\", \"expiresAt\": \"2100-01-01T00:00:00Z\"}");
    environment.put("HOME", home.toString());
    environment.put("AWS_PROFILE", "operator");
    environment.put("AWS_CONFIG_FILE", Files.writeString(home.resolve("c"), profile).toString());
    var hasTunnel = new AtomicBoolean();
    try (var proxy =
        new FaultyLink(
            logins.getAddress().getPort(),
            head -> {
              hasTunnel.set(head.contains("Basic YTpA"));
              return hasTunnel.get() ? Step.PASS : Step.CHALLENGE;
            })) {
      environment.put("https_proxy", proxy.url().replace("//", "//a:%40@"));
      environment.put("no_proxy", "other");
      var result = status();
      assertThat(result.exitCode()).as("%s", result).isZero();
    }
    assertThat(hasTunnel).isTrue();
  }
}
