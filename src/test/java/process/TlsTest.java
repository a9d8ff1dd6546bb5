package process;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import process.fixture.Etcdctl;
import process.fixture.Folders;
import process.fixture.Member;
import process.fixture.MemberFlags;
import process.fixture.Ports;
import process.fixture.Processes;
import process.fixture.Program;
import sampo.tls.TestCa;

/// Members that require certificates of peers and clients, used through etcdctl. This class finds
/// certificates and CAs that cannot be replaced without a restart.
@Tag("process")
@Tag("slow")
final class TlsTest {

  /// The timeout of calls that are repeated until they succeed. etcdctl needs all of it when a
  /// member does not answer.
  private static final Duration SHORT = Duration.ofSeconds(1);

  private final List<Member> members = new ArrayList<>();
  private final List<Integer> metricsPorts = new ArrayList<>();
  private final TestCa ca = new TestCa("ca");
  private Path folder = Path.of("");

  @BeforeAll
  static void needsEtcdctl() {
    Etcdctl.assumeInstalled();
  }

  private void start(int size) throws IOException {
    folder = Folders.create("Tls-");
    TestCa.write(folder.resolve("ca.pem"), ca.pem());
    ca.issue("client").write(folder, "client");
    List<MemberFlags> all = new ArrayList<>();
    for (int i = 1; i <= size; i++) {
      String name = "m" + i;
      ca.issue("member").write(folder, name);
      metricsPorts.add(Ports.free());
      all.add(MemberFlags.alone(folder, name));
    }
    String cluster =
        all.stream()
            .map(memberFlags -> memberFlags.name() + "=" + secure(memberFlags.peerUrl()))
            .collect(joining(","));
    for (int i = 0; i < size; i++) {
      MemberFlags memberFlags = all.get(i).inCluster(cluster).with(tlsFlags(all.get(i), i));
      members.add(
          new Member(Program.SAMPO, memberFlags, folder.resolve(memberFlags.name() + ".log")));
    }
    members.forEach(Member::start);
  }

  private String[] tlsFlags(MemberFlags memberFlags, int index) {
    Path cert = folder.resolve(memberFlags.name() + ".pem");
    Path key = folder.resolve(memberFlags.name() + "-key.pem");
    Path trusted = folder.resolve("ca.pem");
    return new String[] {
      "--listen-client-urls=" + secure(memberFlags.clientUrl()),
      "--advertise-client-urls=" + secure(memberFlags.clientUrl()),
      "--listen-peer-urls=" + secure(memberFlags.peerUrl()),
      "--initial-advertise-peer-urls=" + secure(memberFlags.peerUrl()),
      "--listen-metrics-urls=http://127.0.0.1:" + metricsPorts.get(index),
      "--cert-file=" + cert,
      "--key-file=" + key,
      "--trusted-ca-file=" + trusted,
      "--client-cert-auth=true",
      "--peer-cert-file=" + cert,
      "--peer-key-file=" + key,
      "--peer-trusted-ca-file=" + trusted,
      "--peer-client-cert-auth=true",
      "--peer-cert-allowed-cn=member"
    };
  }

  @AfterEach
  void stop() {
    members.forEach(Member::close);
    Folders.delete(folder);
  }

  @Test
  @Tag("slow")
  void certificatesAndAuthoritiesAreReplacedWithoutARestart() throws Exception {
    start(2);
    awaitHealthy("client");
    assertThat(etcdctl("client", "put", "a", "1").exitCode()).isZero();
    assertThat(etcdctl("client", "get", "a").lines()).containsExactly("a", "1");
    // etcdctl may give up before a member has checked its handshake. No call may succeed.
    Awaitility.await("a member logs the client without a certificate")
        .pollInSameThread()
        .until(() -> {
          assertThat(etcdctl(null, SHORT, "get", "a").exitCode()).isNotZero();
          return members.stream()
              .flatMap(member -> member.log().stream())
              .anyMatch(line -> line.contains("rejected connection on client endpoint of "));
        });
    assertThat(scrape("/metrics").body()).contains("sampo_client_certificate_expiry_seconds ");
    assertThat(scrape("/metrics").body()).contains("sampo_peer_certificate_expiry_seconds ");
    assertThat(scrape("/version").statusCode()).isEqualTo(404);
    assertThat(get("/dashboard/api/health").body())
        .as("the certificates end within an hour")
        .contains("for clients ends in", "for peers ends in");

    var next = new TestCa("next");
    TestCa.write(folder.resolve("ca.pem"), ca.pem() + next.pem());
    next.issue("newcomer").write(folder, "newcomer");
    awaitHealthy("newcomer");
    members.forEach(member -> next.issue("member").write(folder, member.name()));
    Member one = members.getFirst();
    one.kill();
    one.start();
    awaitHealthy("newcomer");
    assertThat(etcdctl("newcomer", "get", "a").lines()).containsExactly("a", "1");
    TestCa.write(folder.resolve("ca.pem"), next.pem());
    awaitHealthy("newcomer");
    Awaitility.await("the old CA is no longer trusted")
        .until(() -> etcdctl("client", Duration.ofSeconds(5), "get", "a").exitCode() != 0);
  }

  /// As in etcd, the gateway refuses such requests, because it would ignore the user name in the
  /// certificate.
  @Test
  void theGatewayRefusesClientCertificatesWhileAuthIsOn() throws Exception {
    start(1);
    awaitHealthy("client");
    assertThat(post("/v3/kv/range").statusCode()).isEqualTo(200);
    for (String command : List.of("user add root:pw", "user grant-role root root", "auth enable")) {
      assertThat(etcdctl("client", command.split(" ")).exitCode()).as(command).isZero();
    }
    Awaitility.await("this member has applied it")
        .until(() -> post("/v3/kv/range").statusCode() == 400);
    assertThat(post("/v3/kv/range").body())
        .isEqualTo(
            "CommonName of client sending a request against gateway will be ignored and not used"
                + " as expected\n");
  }

  private HttpResponse<String> post(String path) throws IOException, InterruptedException {
    var key = BodyPublishers.ofString("{\"key\":\"YQ==\"}");
    return send(path, HttpRequest.newBuilder().POST(key));
  }

  private HttpResponse<String> get(String path) throws IOException, InterruptedException {
    return send(path, HttpRequest.newBuilder());
  }

  private HttpResponse<String> send(String path, HttpRequest.Builder request)
      throws IOException, InterruptedException {
    request.uri(URI.create("https://" + members.getFirst().endpoint() + path));
    // TlsPortTest covers HTTP/2.
    var builder = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1);
    try (var http = builder.sslContext(ca.client(ca.issue("client"))).build()) {
      return http.send(request.build(), BodyHandlers.ofString());
    }
  }

  private void awaitHealthy(String client) {
    Awaitility.await("every member serves " + client)
        .atMost(Member.TIMEOUT.multipliedBy(2))
        .untilAsserted(
            () -> assertThat(etcdctl(client, SHORT, "endpoint", "health").exitCode()).isZero());
  }

  private Processes.Result etcdctl(String client, String... words) {
    return etcdctl(client, Duration.ofSeconds(60), words);
  }

  private Processes.Result etcdctl(String client, Duration timeout, String... words) {
    Stream<String> identity =
        client == null
            ? Stream.of()
            : Stream.of(
                "--cert=" + folder.resolve(client + ".pem"),
                "--key=" + folder.resolve(client + "-key.pem"));
    String endpoints =
        members.stream().map(member -> "https://" + member.endpoint()).collect(joining(","));
    return new Etcdctl(endpoints)
        .run(
            "",
            Stream.of(
                    Stream.of(words),
                    Stream.of(
                        "--cacert=" + folder.resolve("ca.pem"),
                        "--command-timeout=" + timeout.toMillis() + "ms"),
                    identity)
                .flatMap(parts -> parts)
                .toArray(String[]::new));
  }

  private HttpResponse<String> scrape(String path) throws IOException, InterruptedException {
    var uri = URI.create("http://127.0.0.1:%d%s".formatted(metricsPorts.getFirst(), path));
    try (var http = HttpClient.newHttpClient()) {
      return http.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString());
    }
  }

  private static String secure(String url) {
    return url.replace("http:", "https:");
  }
}
