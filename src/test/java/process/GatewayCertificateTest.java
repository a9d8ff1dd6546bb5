package process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import process.fixture.Browser;
import process.fixture.Etcdctl;
import process.fixture.Folders;
import process.fixture.Member;
import process.fixture.MemberFlags;
import process.fixture.Processes;
import process.fixture.Program;
import sampo.tls.TestCa;

/// With `--grpc-gateway-cert-auth`, a certificate logs curl and Patroni in, but no web page. The
/// user ann may use the keys below `/service/`.
@Tag("process")
final class GatewayCertificateTest {

  private static final TestCa CA = TestCa.strict("ca");
  private static final String DENIED = "etcdserver: permission denied";
  private static final String NO_USER = "etcdserver: user name is empty";

  private static Path folder = Path.of("");
  private static Member member;

  @BeforeAll
  static void start() throws IOException {
    Etcdctl.assumeInstalled();
    folder = Folders.create("GatewayCertificate-");
    TestCa.write(folder.resolve("ca.pem"), CA.pem());
    List.of("member", "root", "ann", "").forEach(name -> CA.issue(name).write(folder, name));
    var flags = MemberFlags.alone(folder, "m1");
    var url = "https://127.0.0.1:" + flags.clientPort();
    flags =
        flags.with(
            "--listen-client-urls=" + url,
            "--advertise-client-urls=" + url,
            "--cert-file=" + folder.resolve("member.pem"),
            "--key-file=" + folder.resolve("member-key.pem"),
            "--trusted-ca-file=" + folder.resolve("ca.pem"),
            "--client-cert-auth=true",
            "--grpc-gateway-cert-auth=true");
    member = new Member(Program.SAMPO, flags, folder.resolve("m1.log"));
    member.start();
    Awaitility.await().until(() -> curl("root", "/readyz").equals("ok\n"));
    for (String command :
        List.of(
            "user add root:pw",
            "user grant-role root root",
            "user add ann --no-password",
            "role add service",
            "role grant-permission service readwrite /service/ --prefix",
            "user grant-role ann service",
            "auth enable")) {
      etcdctl(command);
    }
  }

  @AfterAll
  static void stop() {
    if (member != null) {
      member.close();
      Folders.delete(folder);
    }
  }

  @Test
  void theCommonNameHasThePermissionsOfItsUser() {
    for (String version : List.of("--http1.1", "--http2")) {
      assertThat(curl("ann", "/v3/kv/put", version, "-d", key("/service/a"))).contains("revision");
      assertThat(curl("ann", "/v3/kv/put", version, "-d", key("/other"))).contains(DENIED);
      assertThat(curl("", "/v3/kv/put", version, "-d", key("/service/a"))).contains(NO_USER);
      assertThat(curl("member", "/v3/kv/put", version, "-d", key("/service/a"))).contains(DENIED);
    }
  }

  @Test
  void aTokenComesBeforeTheCertificate() {
    var login =
        curl("ann", "/v3/auth/authenticate", "-d", "{\"name\":\"root\",\"password\":\"pw\"}");
    var token = "Authorization: " + login.replaceFirst("(?s).*\"token\":\"([^\"]+)\".*", "$1");
    assertThat(curl("ann", "/v3/kv/put", "-H", token, "-d", key("/other"))).contains("revision");
    assertThat(curl("root", "/v3/kv/put", "-H", "Authorization: a.1", "-d", key("/other")))
        .contains("invalid auth token");
  }

  @Test
  void aStreamHasThePermissionsOfTheUser() {
    assertThat(watch("/service/a")).contains("\"created\":true").doesNotContain("canceled");
    assertThat(watch("/other")).contains(DENIED);
  }

  @Test
  void theCertificateOfAReverseProxyLogsNobodyIn() {
    assertThat(curl("root", "/v3/kv/put", "-H", "X-Forwarded-For: 10.0.0.9", "-d", key("/other")))
        .contains(NO_USER);
  }

  @Test
  void noHeaderNamesTheUser() throws IOException {
    var header = "sampo-certificate-user-bin: " + base64("root");
    assertThat(curl("", "/v3/kv/put", "-H", "Grpc-Metadata-" + header, "-d", key("/other")))
        .contains(NO_USER);
    var put = Files.write(folder.resolve("put"), new byte[] {0, 0, 0, 0, 3, 0x0a, 1, 'k'});
    var grpc = "Content-Type: application/grpc";
    assertThat(
            curl(
                "",
                "/etcdserverpb.KV/Put",
                "-i",
                "-H",
                grpc,
                "-H",
                header,
                "--data-binary",
                "@" + put))
        .contains(NO_USER);
  }

  @Test
  void patroniTakesAndKeepsItsLeaderLock() throws Exception {
    var program = Path.of("target/clients/bin/patroni4");
    Assumptions.assumeTrue(Files.isExecutable(program), "run ops/dev/test-tools");
    var builder = new ProcessBuilder("timeout", "" + Member.TIMEOUT.toSeconds(), "" + program);
    builder.environment().put("ETCDCTL_CACERT", folder.resolve("ca.pem").toString());
    builder.environment().put("ETCDCTL_CERT", folder.resolve("ann.pem").toString());
    builder.environment().put("ETCDCTL_KEY", folder.resolve("ann-key.pem").toString());
    var log = folder.resolve("patroni.log");
    var patroni = builder.redirectError(log.toFile()).start();
    try (var in = patroni.outputWriter(UTF_8)) {
      for (String call : List.of("open " + url(), "cycle -", "cycle -")) {
        in.append("1 pg ").append(call).append('\n').flush();
        assertThat(patroni.inputReader(UTF_8).readLine())
            .as(Files.readString(log))
            .isEqualTo("1 ok ");
      }
      assertThat(etcdctl("get /service/pg/leader")).contains("primary");
      assertThat(Files.readString(log))
          .as("its watch has no error")
          .doesNotContain("denied", "empty");
    } finally {
      patroni.destroy();
    }
  }

  @Nested
  final class InABrowser {

    @RegisterExtension static final Browser browser = new Browser(CA.issue("root"));

    /// Tries each way to write, read and watch, and returns all that the page could read.
    private static final String ATTEMPTS =
        """
        const [base, put, watch] = arguments;
        const seen = [];
        const read = (path, options) => fetch(base + path, {credentials: "include", ...options})
          .then((response) => response.body.getReader().read())
          .then((part) => seen.push(new TextDecoder().decode(part.value)))
          .catch(() => {});
        const socket = () => new Promise((done) => {
          const one = new WebSocket(base.replace("http", "ws") + "/v3/watch");
          one.onopen = () => one.send(watch);
          one.onmessage = (message) => done(seen.push(message.data));
          one.onclose = done;
        });
        const form = () => new Promise((done) => {
          document.body.innerHTML = `<iframe name=f></iframe>
            <form method=post enctype=text/plain target=f action="${base}/v3/kv/put">
            <input></form>`;
          const field = {name: put.slice(0, -1) + ',"x":"', value: '"}'};
          Object.assign(document.querySelector("input"), field);
          document.querySelector("iframe").onload = done;
          document.querySelector("form").submit();
        });
        return (async () => {
          for (const mode of ["cors", "no-cors"]) {
            const post = {mode, method: "POST", referrerPolicy: "no-referrer"};
            for (const path of ["/v3/kv/put", "/v3beta/kv/put", "/%763/kv/put", "/v3/kv/range"]) {
              await read(path, {...post, body: put});
            }
            await read("/v3/watch", {...post, body: watch});
          }
          await socket();
          await form();
          return seen.join();
        })();
        """;

    private void assertThatThePageGainsNothing(String base) {
      var seen = browser.run(ATTEMPTS, base, key("/page"), watchRequest("/page"));
      assertThat((String) seen).doesNotContain("revision");
      assertThat(etcdctl("get /page")).isEmpty();
    }

    @Test
    void aPageOfAnotherSiteGainsNothing() throws IOException {
      var site = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
      site.createContext(
          "/",
          exchange -> {
            exchange.getResponseHeaders().set("Content-Type", "text/html");
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
          });
      site.start();
      try {
        browser.open("http://localhost:" + site.getAddress().getPort() + "/");
        assertThatThePageGainsNothing(url());
        assertThat(curl("root", "/metrics", "-I", "-H", "Origin: http://localhost"))
            .contains("200")
            .doesNotContainIgnoringCase("access-control-allow-origin");
      } finally {
        site.stop(0);
      }
    }

    /// The page has the origin of the member, as if its name now resolved to that.
    @Test
    void aPageWithAReboundNameGainsNothing() {
      var rebound = "https://rebound.test:" + member.flags().clientPort();
      browser.open(rebound + "/version");
      browser.awaitText("etcdserver");
      assertThatThePageGainsNothing(rebound);
    }

    @Test
    void theDashboardKeepsItsRules() {
      browser.open(url() + "/dashboard/api/session");
      browser.awaitText("\"user\":\"root\"");
      browser.open(url() + "/dashboard/api/users");
      browser.awaitText("user name is empty");
    }
  }

  @Test
  void aWebSocketHasThePermissionsOfTheUser() throws Exception {
    assertThat(watchByWebSocket("/service/a")).contains("created").doesNotContain("canceled");
    assertThat(watchByWebSocket("/other")).contains(DENIED);
  }

  private static String watchByWebSocket(String key) throws Exception {
    var first = new CompletableFuture<String>();
    var listener =
        new WebSocket.Listener() {
          @Override
          public CompletionStage<?> onText(WebSocket socket, CharSequence text, boolean last) {
            first.complete(text.toString());
            return first;
          }
        };
    try (var http = HttpClient.newBuilder().sslContext(CA.client(CA.issue("ann"))).build()) {
      var uri = URI.create(url().replace("http", "ws") + "/v3/watch");
      var socket = http.newWebSocketBuilder().buildAsync(uri, listener).get();
      try {
        socket.sendText(watchRequest(key), true).get();
        return first.get(Member.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      } finally {
        socket.abort();
      }
    }
  }

  private static String watch(String key) {
    var words = curlWords("ann", "/v3/watch", "-N", "-d", watchRequest(key));
    return Processes.runUntil(1, Map.of(), "", words).out();
  }

  private static String watchRequest(String key) {
    return "{\"create_request\":" + key(key) + "}";
  }

  private static String key(String key) {
    return "{\"key\":\"" + base64(key) + "\"}";
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
  }

  private static String url() {
    return "https://" + member.endpoint();
  }

  private static String curl(String user, String path, String... more) {
    return Processes.run(Map.of(), "", curlWords(user, path, more)).out();
  }

  private static List<String> curlWords(String user, String path, String... more) {
    var words = new ArrayList<>(List.of("curl", "-s", "--noproxy", "*", url() + path));
    words.addAll(identity(user));
    words.addAll(List.of(more));
    return words;
  }

  private static List<String> etcdctl(String command) {
    var words = identity("root");
    words.addAll(List.of(command.split(" ")));
    return new Etcdctl(url()).lines(words.toArray(String[]::new));
  }

  private static List<String> identity(String user) {
    return new ArrayList<>(
        List.of(
            "--cacert", folder.resolve("ca.pem").toString(),
            "--cert", folder.resolve(user + ".pem").toString(),
            "--key", folder.resolve(user + "-key.pem").toString()));
  }
}
