package sampo.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import process.fixture.Folders;
import process.fixture.Ports;
import sampo.SampoNode;
import sampo.cli.RunInJvm.Ran;
import sampo.config.flags.Flags;
import sampo.tls.TestCa;

/// `sampo doctor`, `sampo top` and the page work through one member, with every way of connecting.
/// The cluster has a voter and a learner, whose advertised URLs lead nowhere, as behind a tunnel.
///
/// This class finds a tool that needs to reach every member, or that loses the credentials on its
/// way.
@Tag("slow")
@Timeout(180)
@SuppressWarnings("NullAway.Init")
final class DoctorConnectionsTest {

  private static final Map<String, Integer> PORTS =
      Map.of(
          "{tls}", Ports.free(),
          "{learner}", Ports.free(),
          "{http}", Ports.free(),
          "{unused}", Ports.free(),
          "{peer1}", Ports.free(),
          "{peer2}", Ports.free());

  private static final TestCa CA = new TestCa("ca");
  private static final List<SampoNode> MEMBERS = new ArrayList<>();

  private static Path directory;

  @BeforeAll
  static void start() throws IOException, InterruptedException {
    directory = Folders.createShort();
    TestCa.write(directory.resolve("ca.pem"), CA.pem());
    CA.issue("root").write(directory, "root");
    start(
        "--name=m1 --data-dir={dir}/m1 --listen-client-urls=https://{tls},unix://{dir}/socket"
            + " --listen-peer-urls=http://{peer1} --initial-advertise-peer-urls=http://{peer1}"
            + " --initial-cluster=m1=http://{peer1} --client-cert-auth --cert-file={dir}/root.pem"
            + " --key-file={dir}/root-key.pem --trusted-ca-file={dir}/ca.pem");
    await("unix://{dir}/socket member add m2 --learner --peer-urls=http://{peer2}");
    start(
        "--name=m2 --data-dir={dir}/m2 --listen-client-urls=http://{learner}"
            + " --listen-client-http-urls=http://{http} --listen-peer-urls=http://{peer2}"
            + " --initial-advertise-peer-urls=http://{peer2} --initial-cluster-state=existing"
            + " --initial-cluster=m1=http://{peer1},m2=http://{peer2}");
    await("unix://{dir}/socket user add root:pw");
    await("unix://{dir}/socket auth enable");
  }

  private static void start(String flags) throws InterruptedException {
    var all = filled(flags + " --advertise-client-urls=http://{unused}");
    MEMBERS.add(SampoNode.start(Flags.parse(all.split(" "))));
    MEMBERS.getLast().whenReady().toCompletableFuture().join();
  }

  @AfterAll
  static void stop() {
    MEMBERS.reversed().forEach(SampoNode::close);
    Folders.delete(directory);
  }

  private static String filled(String text) {
    for (var port : PORTS.entrySet()) {
      text = text.replace(port.getKey(), "127.0.0.1:" + port.getValue());
    }
    return text.replace("{dir}", directory.toString());
  }

  /// @param line begins with the endpoint
  private static Ran run(String line) throws Exception {
    var words = List.of(filled(line + " --command-timeout=60s --dial-timeout=60s").split(" "));
    return RunInJvm.run(words.getFirst(), 0, words.subList(1, words.size()));
  }

  private static void await(String line) {
    Awaitility.await(line).until(() -> run(line).exit() == 0);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{tls} %s --cacert={dir}/ca.pem --cert={dir}/root.pem --key={dir}/root-key.pem",
        "unix://{dir}/socket %s --user=root:pw",
        "{learner} %s --user=root:pw",
        "{unused},{learner} %s --user=root:pw"
      })
  void oneMemberIsEnough(String line) {
    Awaitility.await()
        .untilAsserted(() -> {
          var doctor = run(line.formatted("doctor"));
          assertThat(doctor.out()).as(doctor.err()).contains("Members asked: 2.");
          assertThat(run(line.formatted("top")).out()).contains("\nm1 * ", "\nm2  ");
        });
  }

  @Test
  void aCertificateLogsInAtThePageUnlessItIsOfAProxyOrOfNoUser() throws Exception {
    assertThat(session("root", "accept").body()).contains("\"user\":\"root\"");
    assertThat(session("root", "x-forwarded-for").statusCode()).isEqualTo(401);
    assertThat(session("stranger", "accept").statusCode()).isEqualTo(401);
  }

  /// A proxy with root's certificate may send no header that tells it from a browser.
  @Test
  void aCertificateAloneOpensNoKeysByDefault() throws Exception {
    for (String operation : List.of("tree", "users", "leases")) {
      assertThat(get(operation, "root", "accept").statusCode()).as(operation).isEqualTo(401);
    }
  }

  private static HttpResponse<String> session(String user, String header) throws Exception {
    return get("session", user, header);
  }

  private static HttpResponse<String> get(String operation, String user, String header)
      throws Exception {
    try (var http = HttpClient.newBuilder().sslContext(CA.client(CA.issue(user))).build()) {
      var uri = URI.create(filled("https://{tls}/dashboard/api/" + operation));
      var request = HttpRequest.newBuilder(uri).header(header, "any").build();
      return http.send(request, HttpResponse.BodyHandlers.ofString());
    }
  }
}
