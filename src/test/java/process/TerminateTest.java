package process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.ConnectException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import process.fixture.AcknowledgedPuts;
import process.fixture.Bytes;
import process.fixture.Cluster;
import process.fixture.Load;
import process.fixture.Member;
import sampo.etcd.etcdserverpb.KVGrpc;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;

/// SIGTERM ends a member without loss: calls in flight are answered, and a leader hands over its
/// leadership, so that no election timeout passes. This class finds a signal that ends the process
/// before its shutdown has finished.
@Tag("process")
@Tag("slow")
final class TerminateTest {

  private static final int SOME_PUTS = 200;

  /// Longer than a member without calls in flight takes to stop.
  private static final Duration LONGER_THAN_A_STOP = Duration.ofMillis(1500);

  @RegisterExtension static final Cluster cluster = Cluster.sharedWithElections();

  /// On a busy machine, an election may come before the handover. Then the next leader is stopped.
  @Test
  void aTerminatedLeaderHandsOverAndExitsCleanly() {
    long before = handovers();
    try (Load load = Load.start(cluster.members(), "terminate")) {
      for (int i = 0; i < 3 && handovers() == before; i++) {
        load.awaitMore(SOME_PUTS);
        Member leader = cluster.awaitLeader();
        leader.terminate();
        assertThat(leader.awaitExit()).as("exit code of %s", leader).isZero();
        load.awaitMore(SOME_PUTS);
        cluster.heal();
      }
      AcknowledgedPuts acknowledged = load.stop();
      cluster.members().forEach(member -> acknowledged.assertKeptBy(member, "terminate"));
    }
    assertThat(handovers()).isGreaterThan(before);
  }

  /// How often a member has stood for election because its leader has asked it to.
  private static long handovers() {
    return cluster.members().stream()
        .flatMap(member -> member.log().stream())
        .filter(line -> line.contains("asked to by the leader"))
        .count();
  }

  /// The other members are suspended, so that the calls stay in flight.
  @Test
  void aTerminatedMemberAnswersCallsInFlight() throws Exception {
    Member follower = cluster.awaitFollower();
    List<Member> others = cluster.members().stream().filter(member -> member != follower).toList();
    follower.kv(Member.TIMEOUT).range(RangeRequest.newBuilder().setKey(Bytes.of("k")).build());
    try (HttpClient http = HttpClient.newHttpClient()) {
      others.forEach(Member::pause);
      var put =
          KVGrpc.newFutureStub(follower.channel())
              .put(PutRequest.newBuilder().setKey(Bytes.of("in flight")).build());
      var json = http.sendAsync(jsonPut(follower), HttpResponse.BodyHandlers.ofString());
      Awaitility.await("both wait").until(() -> proposalsPending(http, follower) == 2);
      follower.terminate();
      Awaitility.await("neither is answered")
          .during(LONGER_THAN_A_STOP)
          .until(() -> !put.isDone() && !json.isDone());
      Awaitility.await("a new connection is rejected")
          .pollDelay(Duration.ZERO)
          .untilAsserted(() ->
              assertThatThrownBy(
                      () -> new Socket("127.0.0.1", follower.flags().clientPort()).close())
                  .isInstanceOf(ConnectException.class));
      others.forEach(Member::resume);
      assertThat(put.get(Member.TIMEOUT.toSeconds(), TimeUnit.SECONDS).getHeader().getRevision())
          .isPositive();
      assertThat(json.get(Member.TIMEOUT.toSeconds(), TimeUnit.SECONDS).statusCode())
          .isEqualTo(200);
    } finally {
      others.forEach(Member::resume);
      assertThat(follower.awaitExit()).isZero();
      cluster.heal();
    }
  }

  private static long proposalsPending(HttpClient http, Member member) throws Exception {
    var metrics = URI.create(member.flags().clientUrl() + "/metrics");
    return http.send(HttpRequest.newBuilder(metrics).build(), HttpResponse.BodyHandlers.ofLines())
        .body()
        .filter(line -> line.startsWith("etcd_server_proposals_pending "))
        .mapToLong(line -> (long) Double.parseDouble(line.substring(line.indexOf(' '))))
        .sum();
  }

  private static HttpRequest jsonPut(Member member) {
    return HttpRequest.newBuilder(URI.create(member.flags().clientUrl() + "/v3/kv/put"))
        .version(HttpClient.Version.HTTP_1_1)
        .POST(HttpRequest.BodyPublishers.ofString("{\"key\":\"ag==\"}"))
        .build();
  }
}
