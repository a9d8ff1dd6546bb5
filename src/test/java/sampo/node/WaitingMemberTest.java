package sampo.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import process.fixture.Ports;
import sampo.api.ask.AskProtocol.Kind;
import sampo.api.ask.AskProtocol.NotStarted.Intent;
import sampo.client.ClientSettings;
import sampo.client.ClientTime;
import sampo.client.SampoClient;
import sampo.client.TinyCluster;
import sampo.config.flags.Flags;
import sampo.etcd.EtcdError;
import sampo.startup.Standing;

/// A process without data waits at its peer port, at the first startup or after the loss of its
/// volume. Clients must wait or ask another member.
@Timeout(120)
final class WaitingMemberTest {

  @Test
  void aClientThatReachesItGoesOnToAnotherMember() {
    String url = "http://127.0.0.1:" + Ports.free();
    var settings =
        Flags.parse(
            "--name=m1",
            "--listen-peer-urls=" + url,
            "--initial-advertise-peer-urls=" + url,
            "--initial-cluster=m1=" + url);
    var time = new ClientTime();
    var application = time.start("remote");
    try (var cluster = new TinyCluster();
        var survey = new PeerSurvey(settings)) {
      var absent = Set.of("127.0.0.1:" + Ports.free());
      // The second round is at the peer port.
      for (int round = 0; round < 2; round++) {
        var _ = survey.ask(absent, () -> new Standing.Waiting(Intent.JOINS, 0, "", null));
      }
      var member = cluster.start();
      cluster.addAt(url);
      var client =
          SampoClient.create(
              application,
              ClientSettings.of(application.settings().config())
                  .withContactPoints(member.address()));
      var rejected = member.reject(Kind.RANGE, EtcdError.NO_LEADER);

      var read = client.get("a").toCompletableFuture();
      // The client asks each member before it asks one again.
      await()
          .until(() -> {
            time.jump(Duration.ofMillis(100));
            return rejected.get() > 10 || read.isDone();
          });
      member.serveAll();

      assertThat(time.get(read).getCount()).isZero();
    } finally {
      application.terminate();
    }
  }
}
