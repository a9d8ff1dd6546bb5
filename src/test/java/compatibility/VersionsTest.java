package compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannelBuilder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sampo.config.IntegritySettings.FeatureGate;
import sampo.config.SampoVersion;
import sampo.config.flags.Flags;
import sampo.etcd.etcdserverpb.DefragmentRequest;
import sampo.etcd.etcdserverpb.KVGrpc;
import sampo.etcd.etcdserverpb.MaintenanceGrpc;
import sampo.etcd.etcdserverpb.MoveLeaderRequest;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.SnapshotRequest;
import sampo.etcd.etcdserverpb.StatusRequest;

/// A member reports its own version and the additions of etcd 3.8, but not where a program that was
/// written for etcd 3.7 could stumble over them.
final class VersionsTest {

  @RegisterExtension static final SingleMember member = new SingleMember();

  private String http(HttpRequest.Builder request) throws Exception {
    try (var http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      var response = http.send(request.build(), BodyHandlers.ofString());
      assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
      return response.body();
    }
  }

  private String get(String path) throws Exception {
    return http(HttpRequest.newBuilder(member.resolve(path)).header("sec-fetch-site", "none"));
  }

  private String post(String path) throws Exception {
    var body = BodyPublishers.ofString("{\"key\":\"YQ==\"}");
    return http(HttpRequest.newBuilder(member.resolve(path)).POST(body));
  }

  private String command(String words) throws Exception {
    var output = member.command(List.of(words.split(" ")));
    assertThat(output.exitCode()).isZero();
    return output.out();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "pom.xml",
        "src/test/applications/pom.xml",
        "samples/ask/pom.xml",
        "samples/cache/pom.xml",
        "samples/embed/pom.xml",
        "samples/entities/pom.xml",
        "samples/spring/pom.xml",
        "src/test/applications/spring-without-parent.xml",
        "samples/singleton/pom.xml"
      })
  void allBuildsHaveOneVersion(String file) throws Exception {
    assertThat(Files.readString(Path.of(file))).contains("version>" + SampoVersion.CURRENT + "</");
  }

  @Test
  void theChartHasThatVersion() throws Exception {
    assertThat(Files.readAllLines(Path.of("ops/helm/sampo/Chart.yaml")))
        .contains("version: " + SampoVersion.CURRENT, "appVersion: " + SampoVersion.CURRENT);
  }

  @Test
  void aMemberReportsItsVersion() throws Exception {
    var quoted = '"' + SampoVersion.CURRENT + '"';
    assertThat(get("/metrics")).contains("sampo_build_info{version=" + quoted + "} 1");
    for (var report : List.of("session", "member", "health")) {
      assertThat(get("/dashboard/api/" + report)).contains("\"sampoVersion\":" + quoted);
    }
    assertThat(command("status -w json")).contains("\"SampoVersion\":" + quoted);
    assertThat(command("status -w fields")).contains("\"SampoVersion\" : " + quoted);
    assertThat(command("status -w table")).contains(" runs Sampo " + SampoVersion.CURRENT);
  }

  @Test
  void grpcResponsesNameTheLeader() {
    var channel = ManagedChannelBuilder.forTarget(member.endpoint()).usePlaintext().build();
    try {
      var maintenance = MaintenanceGrpc.newBlockingStub(channel);
      long leader = maintenance.status(StatusRequest.getDefaultInstance()).getLeader();
      var put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).build();
      var move = MoveLeaderRequest.newBuilder().setTargetID(leader).build();
      assertThat(leader).isNotZero();
      assertThat(
              List.of(
                  KVGrpc.newBlockingStub(channel).put(put).getHeader(),
                  maintenance.defragment(DefragmentRequest.getDefaultInstance()).getHeader(),
                  maintenance.moveLeader(move).getHeader(),
                  maintenance.snapshot(SnapshotRequest.getDefaultInstance()).next().getHeader()))
          .allSatisfy(header -> assertThat(header.getLeaderId()).isEqualTo(leader));
    } finally {
      channel.shutdownNow();
    }
  }

  @Test
  void theGatewayAndTheCommandsShowWhatEtcd37Shows() throws Exception {
    assertThat(post("/v3/maintenance/defragment")).isEqualTo("{}");
    assertThat(post("/v3/maintenance/snapshot")).contains("blob").doesNotContain("header");
    assertThat(
            List.of(
                post("/v3/kv/put"),
                post("/v3/maintenance/status"),
                command("get a -w json"),
                command("endpoint status -w json")))
        .allSatisfy(json ->
            assertThat(json)
                .contains("raft_term")
                .doesNotContain("leader_id", SampoVersion.CURRENT));
  }

  @Test
  void theNewFeatureGateIsAccepted() {
    var settings = Flags.parse("--feature-gates=NonBlockingDefrag=true");
    assertThat(settings.service().integrity().gates()).containsKey(FeatureGate.NonBlockingDefrag);
  }
}
