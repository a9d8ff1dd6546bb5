package torture;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.grpc.ManagedChannelBuilder;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import process.fixture.Browser;
import process.fixture.MemberFlags;
import process.fixture.Ports;
import process.fixture.Program;
import sampo.SampoNode;
import sampo.cli.RunInJvm;
import sampo.etcd.etcdserverpb.AlarmRequest;
import sampo.etcd.etcdserverpb.AlarmType;
import sampo.etcd.etcdserverpb.MaintenanceGrpc;
import sampo.fixture.Nodes;
import sampo.tls.TestCa;

/// `sampo doctor`, the page and the alerts show what ages in a cluster: certificates, secrets and
/// files. This class finds that real members lack the facts for that.
@Tag("process")
@Tag("slow")
final class SecondYearDiagnosisTest {

  private static final TestCa CA = new TestCa("ca");

  @RegisterExtension static final Browser browser = new Browser();

  private final List<SampoNode> nodes = new ArrayList<>();
  private final List<String> secure = List.of(url(), url());
  private final String httpOnly = url();
  private List<MemberFlags> members = List.of();
  @TempDir private Path directory;

  private static String url() {
    return "https://127.0.0.1:" + Ports.free();
  }

  private static TestCa.Issued issue(String name, int days) {
    return CA.issue(name, "EC", 256, Duration.ofDays(days));
  }

  @BeforeEach
  void writeCertificates() {
    TestCa.write(directory.resolve("ca.pem"), CA.pem());
    issue("member", 700).write(directory, "member");
  }

  @AfterEach
  void stop() {
    browser.open("about:blank");
    nodes.forEach(SampoNode::close);
  }

  /// Each member also serves without TLS, for `doctor` and the browser.
  private void start(int size, String... more) throws Exception {
    var alone = Stream.of("m1", "m2").limit(size).map(name -> MemberFlags.alone(directory, name));
    members = MemberFlags.together(alone.toList());
    for (int i = 0; i < size; i++) {
      var flags =
          members
              .get(i)
              .with(
                  "--listen-client-urls=" + members.get(i).clientUrl() + "," + secure.get(i),
                  "--cert-file=" + directory.resolve("member.pem"),
                  "--key-file=" + directory.resolve("member-key.pem"),
                  "--trusted-ca-file=" + directory.resolve("ca.pem"))
              .with(more);
      nodes.add(Nodes.start(i == 0 ? flags.with("--listen-metrics-urls=" + httpOnly) : flags));
    }
    nodes.forEach(Nodes::awaitReady);
  }

  private String run(String line) throws Exception {
    return RunInJvm.run(members.getFirst().endpoint(), 0, List.of(line.split(" "))).out();
  }

  private void awaitDoctor(String flags, String pattern) {
    await().untilAsserted(() -> assertThat(run("doctor" + flags)).containsPattern(pattern));
  }

  private void putWith(TestCa.Issued certificate, String url) throws Exception {
    certificate.write(directory, "client");
    var line = "put k v --cacert=%1$s/ca.pem --cert=%1$s/client.pem --key=%1$s/client-key.pem";
    var ran = RunInJvm.run(url, 0, List.of(line.formatted(directory).split(" ")));
    assertThat(ran.exit()).as(ran.err()).isZero();
  }

  private static String metrics(TestCa.Issued certificate, String url) throws Exception {
    try (var http = HttpClient.newBuilder().sslContext(CA.client(certificate)).build()) {
      var request = HttpRequest.newBuilder(URI.create(url + "/metrics")).build();
      return http.send(request, HttpResponse.BodyHandlers.ofString()).body();
    }
  }

  @Test
  void clientsAreNamedUntilTheyReturnToAnyMemberWithARenewal() throws Exception {
    assumeTrue(Program.onPath("promtool"), "promtool is not installed");
    start(2);
    var valid = issue("prometheus", 700);
    var rules = new AlertRules(directory);
    assertThat(metrics(valid, httpOnly)).doesNotContain("sampo_expiring_client_seconds{");
    putWith(issue("daily", 1), secure.getFirst());
    awaitDoctor("", "INFO  m1: .* \"daily\" at 127.0.0.1");
    assertThat(metrics(valid, httpOnly)).doesNotContain("sampo_expiring_client_seconds{");
    putWith(issue("shop", 2), secure.getFirst());
    metrics(issue("<i>scraper", 6), httpOnly);
    awaitDoctor("", "CRITICAL  m1: .* \"shop\" at 127.0.0.1 ends in 47 hours.*client-certificate");
    awaitDoctor("", "WARNING  m1: .* \"<i>scraper\" at 127.0.0.1 ends in 5 days");
    var text = metrics(valid, httpOnly);
    assertThat(text).doesNotContain("shop", "scraper");
    var now = rules.series("m1", text);
    now.keySet().removeIf(series -> series.startsWith("sampo_cluster_members"));
    rules.expect(List.of("SampoClientCertificateExpires"), now, now, now);

    browser.open(members.getLast().clientUrl());
    browser.awaitMatch("[role=alert]", "(?s)client \"shop\".*Renew it");
    browser.awaitMatch("[data-name='Certificate ends']", "^20\\d\\d-\\d\\d-\\d\\d$");

    putWith(issue("shop", 700), secure.getLast());
    await()
        .untilAsserted(() -> assertThat(run("doctor")).contains("scraper").doesNotContain("shop"));
  }

  @Test
  void thePageOffersTheCommandThatRenewsACertificateOfInit() throws Exception {
    issue("member", 2).write(directory, "member");
    Files.createFile(directory.resolve("client-ca.pem"));
    Files.createFile(directory.resolve("variables"));
    start(1);
    browser.open(members.getFirst().clientUrl());
    browser.awaitMatch("[role=alert] .command", "sampo init .*--renew");
    browser.click("Copy");
    browser.awaitText("Copied");
  }

  @Test
  void thePageListsEachChangeOnce() throws Exception {
    start(2);
    browser.open(members.getFirst().clientUrl());
    browser.awaitMatch("[aria-label='Last events']", "(?s)known since .*was elected in term");
    var id =
        run("member add m3 --learner --peer-urls=" + url().replace("https", "http")).split(" +")[1];
    browser.awaitText(id + " was added without a vote");
    run("member remove " + id);
    run("snapshot save --fence " + directory.resolve("fenced.db"));
    browser.awaitText("The alarm FENCE was raised");
    run("alarm disarm");
    browser.awaitText("The alarm FENCE was disarmed");
    assertThat(browser.text("[aria-label='Last events']"))
        .containsOnlyOnce("was added")
        .containsOnlyOnce("was removed")
        .containsOnlyOnce("was raised");
  }

  @Test
  void anAlarmOfAnAlmostEmptyStoreCostsNoHistory() throws Exception {
    start(1);
    for (int i = 0; i < 10; i++) {
      run("put k " + "v".repeat(1000));
    }
    var channel =
        ManagedChannelBuilder.forTarget(members.getFirst().endpoint()).usePlaintext().build();
    try {
      var raise = AlarmRequest.newBuilder().setAction(AlarmRequest.AlarmAction.ACTIVATE);
      var _ =
          MaintenanceGrpc.newBlockingStub(channel).alarm(raise.setAlarm(AlarmType.NOSPACE).build());
    } finally {
      channel.shutdownNow();
    }
    assertThat(run("doctor")).contains("(no-space)").doesNotContain("sampo compaction");
  }

  @Test
  void aMemberNamesFilesThatHaveGoneWrong() throws Exception {
    var secret = directory.resolve("secret");
    var password = Files.writeString(directory.resolve("password"), "first\n");
    Files.writeString(secret, "0123456789abcdef".repeat(4) + "\n" + "fedcba9876543210".repeat(4));
    start(
        1,
        "--peer-secret-file=" + secret,
        "--auth-root-password-file=" + password,
        "--metrics=extensive");
    assertThat(metrics(issue("shop", 2), httpOnly) + metrics(issue("other", 700), httpOnly))
        .containsPattern("sampo_expiring_client_seconds\\{client=\"127.0.0.1\",user=\"shop\"}");
    assertThat(run("doctor --user=root:first"))
        .contains("(peer-secret-rotation)")
        .doesNotContain("peer-secret-extra", "root-password-file", "(files-");

    Files.setLastModifiedTime(secret, FileTime.fromMillis(0));
    Files.writeString(password, "second\n");
    try (var files = Files.walk(members.getFirst().dataDir())) {
      for (var file :
          files.filter(one -> one.toString().matches(".*(\\.log|/manifest)")).toList()) {
        Files.delete(file);
      }
    }
    var root = " --user=root:first";
    awaitDoctor(root, "CRITICAL.*\\(peer-secret-extra\\)");
    awaitDoctor(root, "\\(root-password-file\\)");
    awaitDoctor(root, "WARNING.*\\(files-deleted\\)");
    awaitDoctor(root, "CRITICAL.*manifest.*\\(files-lost\\)");
    Files.writeString(password, "first\n");
    assertThat(run("doctor" + root)).contains("Members asked").doesNotContain("root-password-file");
  }

  @ParameterizedTest
  @ValueSource(strings = {"https", "http"})
  void aMemberThatWaitsForAuthenticationSaysSo(String scheme) throws Exception {
    var url = secure.getFirst().replace("https", scheme);
    var password = Files.writeString(directory.resolve("password"), "first\n");
    var both = Stream.of("m1", "m2").map(name -> MemberFlags.alone(directory, name)).toList();
    var flags =
        MemberFlags.together(both)
            .getFirst()
            .with("--listen-client-urls=" + url, "--auth-root-password-file=" + password);
    var withTls =
        flags.with(
            "--cert-file=" + directory.resolve("member.pem"),
            "--key-file=" + directory.resolve("member-key.pem"));
    nodes.add(Nodes.start(scheme.equals("https") ? withTls : flags));
    var line = List.of("doctor", "--wait=1s", "--cacert=" + directory.resolve("ca.pem"));
    var ran = RunInJvm.run(url, 0, line.subList(0, scheme.equals("http") ? 2 : 3));
    assertThat(ran.out() + ran.err())
        .contains("until it has enabled authentication", "(member-waits)")
        .doesNotContain("peer port");
  }
}
