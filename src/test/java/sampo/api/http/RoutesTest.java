package sampo.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.Socket;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sampo.api.grpc.ClientPort;
import sampo.etcd.etcdserverpb.AlarmRequest;
import sampo.etcd.etcdserverpb.AlarmRequest.AlarmAction;
import sampo.etcd.etcdserverpb.AlarmType;
import sampo.fixture.JvmMember;
import sampo.raft.MemberId;
import sampo.raft.impairment.Impairment;
import sampo.service.request.Caller;

/// The paths for monitoring (etcd: `api/etcdhttp`), over a real socket.
final class RoutesTest {

  private final ClientPort port = new ClientPort();
  private final TestHttpClient http = new TestHttpClient(port.port());

  @AfterEach
  void close() {
    http.close();
    port.close();
  }

  private void raise(AlarmType type) {
    var request = AlarmRequest.newBuilder().setAction(AlarmAction.ACTIVATE).setAlarm(type);
    port.member().maintenance().alarm(request.build(), Caller.inside(Runnable::run)).join();
  }

  @Test
  void aMemberWithoutProblemsIsHealthy() throws Exception {
    var response = http.get("/health");
    assertThat(response.statusCode()).isEqualTo(200);
    assertThat(response.body()).isEqualTo("{\"health\":\"true\",\"reason\":\"\"}");
  }

  @Test
  void anAlarmIsUnhealthyUnlessExcluded() throws Exception {
    raise(AlarmType.NOSPACE);
    var response = http.get("/health");
    assertThat(response.statusCode()).isEqualTo(503);
    assertThat(response.body()).isEqualTo("{\"health\":\"false\",\"reason\":\"ALARM NOSPACE\"}\n");
    assertThat(http.get("/health?exclude=CORRUPT").statusCode()).isEqualTo(503);
    assertThat(http.get("/health?exclude=CORRUPT&exclude=NOSPACE").statusCode()).isEqualTo(200);
  }

  @Test
  void withoutALeaderOnlySerializableChecksSucceed() throws Exception {
    port.member().loseLeader();
    var response = http.get("/health");
    assertThat(response.statusCode()).isEqualTo(503);
    assertThat(response.body()).contains("\"reason\":\"RAFT NO LEADER\"");
    assertThat(http.get("/health?serializable=true").statusCode()).isEqualTo(200);
    assertThat(http.get("/livez").body()).isEqualTo("ok\n");
  }

  @Test
  void theErrorOfAFailedReadIsTheReason() throws Exception {
    port.member().raftRequests().stop();
    var response = http.get("/health");
    assertThat(response.statusCode()).isEqualTo(503);
    assertThat(response.body()).contains("\"reason\":\"RANGE ERROR:etcdserver: server stopped\"");
    var ready = http.get("/readyz");
    assertThat(ready.statusCode()).isEqualTo(503);
    assertThat(ready.body())
        .isEqualTo(
            """
            [+]data_corruption ok
            [+]serializable_read ok
            [-]linearizable_read failed: etcdserver: server stopped
            [+]non_learner ok

            """);
    assertThat(http.get("/readyz?exclude=linearizable_read").body()).isEqualTo("ok\n");
  }

  @Test
  void aWithdrawnMemberIsReadyForWhatItServes() throws Exception {
    port.member().context().withdrawal().set(Impairment.ISOLATED);
    assertThat(http.get("/readyz").statusCode()).as("it serves again").isEqualTo(200);
    port.member().raftRequests().stop();
    assertThat(http.get("/readyz").body()).contains("[-]withdrawal failed");
    assertThat(http.get("/readyz?exclude=linearizable_read").statusCode()).isEqualTo(200);
  }

  @Test
  void verboseListsTheChecks() throws Exception {
    assertThat(http.get("/readyz").body()).isEqualTo("ok\n");
    assertThat(http.get("/readyz?verbose").body())
        .isEqualTo(
            """
            [+]data_corruption ok
            [+]serializable_read ok
            [+]linearizable_read ok
            [+]non_learner ok
            ok
            """);
    assertThat(http.get("/readyz/non_learner?verbose").body()).isEqualTo("[+]non_learner ok\nok\n");
    assertThat(http.get("/livez?verbose").body())
        .isEqualTo("[+]serializable_read ok\n[+]disk ok\nok\n");
    assertThat(http.get("/livez/serializable_read").statusCode()).isEqualTo(200);
    assertThat(http.get("/readyz/nothing").statusCode()).isEqualTo(404);
  }

  @Test
  void aMemberWhoseDiskStallsIsNotLive() throws Exception {
    port.member().stallDisk();
    assertThat(http.get("/livez").statusCode()).isEqualTo(503);
    assertThat(http.get("/livez/disk").body())
        .isEqualTo("[-]disk failed: a write to the journal waits for the disk\n\n");
  }

  @Test
  void aLearnerIsNotReady() throws Exception {
    port.member().becomeLearner();
    assertThat(http.get("/readyz/non_learner").body())
        .isEqualTo("[-]non_learner failed: not supported for learner\n\n");
  }

  @Test
  void aMemberIsNotReadyWithCorruptDataButWithLittleSpace() throws Exception {
    raise(AlarmType.NOSPACE);
    assertThat(http.get("/readyz").statusCode()).isEqualTo(200);
    raise(AlarmType.CORRUPT);
    assertThat(http.get("/readyz/data_corruption").body())
        .isEqualTo("[-]data_corruption failed: alarm activated: CORRUPT\n\n");
  }

  @Test
  void theVersionIsJson() throws Exception {
    try (var joining = new ClientPort(JvmMember.start().cluster().start(new MemberId(2)));
        var other = new TestHttpClient(joining.port())) {
      assertThat(other.get("/version").body()).contains("\"etcdcluster\":\"not_decided\"");
    }
    var response = http.get("/version");
    assertThat(response.body())
        .isEqualTo("{\"etcdserver\":\"3.7.1\",\"etcdcluster\":\"3.7.0\",\"storage\":\"3.7.0\"}");
    assertThat(response.headers().firstValue("content-type")).contains("application/json");
  }

  @Test
  void otherPathsAndMethodsAreRefused() throws Exception {
    assertThat(http.get("/v2/keys").statusCode()).isEqualTo(404);
    assertThat(http.get("/v2/keys").body()).isEqualTo("404 page not found\n");
    var post = http.post("/health", "x");
    assertThat(post.statusCode()).isEqualTo(405);
    assertThat(post.headers().firstValue("allow")).contains("GET");
    assertThat(post.body()).isEqualTo("Method Not Allowed\n");
  }

  @Test
  void headOfMetricsHasNoBody() throws Exception {
    var head =
        http.send(http.request("/metrics").method("HEAD", HttpRequest.BodyPublishers.noBody()));
    assertThat(head.statusCode()).isEqualTo(200);
    assertThat(head.headers().firstValueAsLong("content-length").orElseThrow()).isGreaterThan(1000);
    assertThat(head.headers().firstValue("date")).get().asString().endsWith(" GMT");
    assertThat(head.body()).isEmpty();
  }

  @Test
  void allOriginsAreAllowedByDefault() throws Exception {
    var options =
        http.send(http.request("/health").method("OPTIONS", HttpRequest.BodyPublishers.noBody()));
    assertThat(options.statusCode()).isEqualTo(200);
    assertThat(options.headers().firstValue("access-control-allow-origin")).contains("*");
    assertThat(http.get("/nowhere").headers().firstValue("access-control-allow-headers"))
        .contains("accept, content-type, authorization");
  }

  @Test
  void onlyConfiguredHostsAndOriginsAreAllowed() throws Exception {
    var access =
        new AccessRules(Set.of("sampo.example"), Set.of("https://good.example"), _ -> false);
    try (var restricted = new ClientPort(ClientPort.TIMEOUT, access)) {
      var refused = exchange(restricted, "GET /health HTTP/1.1\r\nHost: evil.example:2379\r\n");
      assertThat(refused).startsWith("HTTP/1.1 421 ").doesNotContain("health\":");
      var watch = "POST /v3/watch HTTP/1.1\r\nContent-Length: 2\r\nHost: evil.example\r\n";
      assertThat(exchange(restricted, watch)).startsWith("HTTP/1.1 421 ");
      var named = "GET /health HTTP/1.1\r\nHost: sampo.example:2379\r\n";
      assertThat(exchange(restricted, named))
          .startsWith("HTTP/1.1 200 ")
          .doesNotContain("access-control-allow");
      assertThat(exchange(restricted, named + "Origin: https://evil.example\r\n"))
          .doesNotContain("access-control-allow");
      assertThat(exchange(restricted, named + "Origin: https://good.example\r\n"))
          .contains("access-control-allow-origin: https://good.example\r\n");
    }
  }

  @Test
  void theMetricsUrlsAcceptAddressesButOnlyListedNames() {
    var access = new AccessRules(Set.of("sampo.example"), Set.of(), _ -> false).forAnyAddress();
    assertThat(List.of("10.0.0.1:2381", "[fd00::1]:2381", "localhost", "sampo.example:2381"))
        .allMatch(access::servesHost);
    assertThat(List.of("other.example", "10.0.0.1.other.example:2381"))
        .noneMatch(access::servesHost);
  }

  /// Sends a request and reads until the server closes the connection.
  ///
  /// @param head the request line and headers, without the final blank line
  private static String exchange(ClientPort port, String head) throws IOException {
    try (var socket = new Socket("127.0.0.1", port.port())) {
      var bytes = (head + "Connection: close\r\n\r\n").getBytes(StandardCharsets.US_ASCII);
      socket.getOutputStream().write(bytes);
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  @Test
  void theHostNameIsParsedWithoutItsPort() {
    assertThat(AccessRules.name("[::1]:2379")).isEqualTo("::1");
    assertThat(AccessRules.name("localhost")).isEqualTo("localhost");
    assertThat(AccessRules.name("localhost:1")).isEqualTo("localhost");
    assertThat(AccessRules.name("[::1")).isEqualTo("[::1");
  }

  @Test
  void debugVariablesShowTheStateOfRaft() throws Exception {
    assertThat(http.get("/debug/vars").body())
        .contains("\"raft.status\":{\"id\":\"beef\",\"term\":1,\"commit\":2,\"lead\":\"beef\",")
        .contains("\"raftState\":\"StateLeader\"")
        .contains("\"file_descriptor_limit\":");
  }

  @Test
  void metricsHaveEtcdsNamesAndTypes() throws Exception {
    assertThat(http.get("/health").statusCode()).isEqualTo(200);
    var response = http.get("/metrics");
    assertThat(response.headers().firstValue("content-type").orElse(""))
        .startsWith("text/plain; version=0.0.4");
    assertThat(response.body())
        .contains("# TYPE etcd_server_health_success counter\netcd_server_health_success 1\n")
        .contains("# TYPE etcd_server_proposals_committed_total gauge\n")
        .contains("etcd_server_has_leader 1\n")
        .contains("etcd_server_is_leader 1\n")
        .contains("# TYPE etcd_server_leader_changes_seen_total counter\n")
        .contains("etcd_debugging_mvcc_current_revision 1\n")
        .contains("etcd_server_id{server_id=\"beef\"} 1\n");
  }

  @ParameterizedTest
  @CsvSource({
    "gzip,true",
    "'deflate, gzip;q=0.5',true",
    "*,true",
    "'gzip;q=0, identity',false",
    "identity,false"
  })
  void metricsAreCompressedForClientsThatTakeIt(String accepted, boolean compressed)
      throws Exception {
    var response =
        http.send(
            http.request("/metrics").header("accept-encoding", accepted),
            HttpResponse.BodyHandlers.ofByteArray());
    assertThat(response.headers().firstValue("content-encoding").isPresent()).isEqualTo(compressed);
    var body = new ByteArrayInputStream(response.body());
    byte[] text = (compressed ? new GZIPInputStream(body) : body).readAllBytes();
    assertThat(new String(text, StandardCharsets.UTF_8)).contains("etcd_server_has_leader 1\n");
    if (compressed) {
      assertThat(response.body()).hasSizeLessThan(text.length / 3);
    }
  }
}
