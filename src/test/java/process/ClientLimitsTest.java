package process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import java.nio.file.Path;
import java.util.ArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import process.fixture.Member;
import process.fixture.MemberFlags;
import process.fixture.Scrape;
import sampo.etcd.etcdserverpb.MaintenanceGrpc;
import sampo.etcd.etcdserverpb.StatusRequest;
import sampo.monitoring.insight.ClientLimits;
import sampo.monitoring.insight.Diagnosis;
import sampo.monitoring.insight.Finding;

/// This class finds a `doctor` that fails at a member which rejects clients, or calls it healthy.
@Tag("process")
final class ClientLimitsTest {

  private static final int MAX_CONNECTIONS = 20;

  /// A rule whose metric is renamed would otherwise fall silent.
  private static void assertAllRulesUseExportedMetrics(Scrape scrape) {
    var exported = scrape.types().keySet();
    var found = new Diagnosis("m1");
    ClientLimits.addTo(found, name -> exported.contains(name) ? 1 : Double.NaN);
    assertThat(found.findings())
        .extracting(Finding::id)
        .containsExactly("client-memory", "connections", "remoting-clients");
  }

  @Test
  void doctorReportsTheLimitOfConnectionsWhileItIsReached(@TempDir Path directory)
      throws Exception {
    var flags =
        MemberFlags.alone(directory, "m1")
            .with("-Dsampo.limits.max-connections=" + MAX_CONNECTIONS);
    var channels = new ArrayList<ManagedChannel>();
    try (var member = new Member(flags)) {
      member.start();
      member.awaitServing();
      for (int i = 0; i < MAX_CONNECTIONS; i++) {
        channels.add(ManagedChannelBuilder.forTarget(member.endpoint()).usePlaintext().build());
        var _ =
            MaintenanceGrpc.newBlockingStub(channels.getLast())
                .status(StatusRequest.getDefaultInstance());
      }

      assertThat(member.sampo("doctor")).contains("connections is at 100 %", "(connections)");

      assertAllRulesUseExportedMetrics(Scrape.of(member));

      channels.forEach(ManagedChannel::shutdownNow);
      await()
          .untilAsserted(() ->
              assertThat(member.sampo("doctor"))
                  .contains("(single-member)")
                  .doesNotContain("(connections)"));
    } finally {
      channels.forEach(ManagedChannel::shutdownNow);
    }
  }
}
