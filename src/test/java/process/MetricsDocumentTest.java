package process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Set;
import java.util.TreeSet;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import process.fixture.Cluster;
import process.fixture.Member;
import process.fixture.MetricsDocument;
import process.fixture.Scrape;
import sampo.etcd.EtcdError;
import sampo.etcd.etcdserverpb.AlarmRequest;
import sampo.etcd.etcdserverpb.AlarmType;
import sampo.etcd.etcdserverpb.MaintenanceGrpc;
import sampo.etcd.etcdserverpb.MemberPromoteRequest;
import sampo.etcd.etcdserverpb.PutRequest;

/// docs/reference/metrics.md lists exactly the metrics that running members export. This class
/// finds a metric that is undocumented or gone.
@Tag("process")
@Tag("slow")
final class MetricsDocumentTest {

  @RegisterExtension static final Cluster cluster = Cluster.of(2).with("--metrics=extensive");

  /// Metrics that are exported only with TLS, with `--backup-dir`, with the flags of the quota,
  /// during a transfer, after a recovery or after a client was delayed. The tests of those features
  /// check them.
  private static final Set<String> CONDITIONAL =
      Set.of(
          "sampo_client_delay_seconds",
          "sampo_runaway_prefix_bytes",
          "sampo_prefix_quota_used_ratio",
          "sampo_recovery_age_seconds",
          "sampo_recovery_state_timestamp_seconds",
          "sampo_recovery_revision",
          "sampo_client_certificate_expiry_seconds",
          "sampo_peer_certificate_expiry_seconds",
          "sampo_expiring_client_seconds",
          "sampo_snapshot_transfer_received_bytes",
          "sampo_snapshot_transfer_size_bytes",
          "sampo_snapshot_transfer_remaining_seconds",
          "sampo_backup_age_seconds",
          "sampo_backup_interval_seconds",
          "sampo_backup_bytes",
          "sampo_backup_auto_restore_ready",
          "sampo_backup_location_readable",
          "sampo_backup_restorable",
          "sampo_backup_restorable_age_seconds",
          "sampo_backup_deletion_failing",
          "sampo_backup_deletion_failures_total",
          "sampo_backup_second_writer",
          "sampo_backup_stranded_keys",
          "sampo_archive_lag_seconds",
          "sampo_archive_revision",
          "sampo_archive_gap_open",
          "sampo_archive_gaps_total",
          "sampo_archive_bytes_total",
          "sampo_archive_failures_total",
          "sampo_backup_failures_total");

  /// Some metrics are exported only after their first event.
  @BeforeAll
  static void causeEvents() throws Exception {
    try (var http = HttpClient.newHttpClient()) {
      var livez = URI.create(cluster.member(0).flags().clientUrl() + "/livez");
      http.send(HttpRequest.newBuilder(livez).build(), HttpResponse.BodyHandlers.discarding());
    }
    var put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("orders/7")).build();
    var _ = cluster.member(0).kv(Member.TIMEOUT).put(put);
    MaintenanceGrpc.newBlockingStub(cluster.member(0).channel())
        .alarm(
            AlarmRequest.newBuilder()
                .setAction(AlarmRequest.AlarmAction.ACTIVATE)
                .setAlarm(AlarmType.CORRUPT)
                .build());
    assertThatThrownBy(() ->
            cluster
                .member(0)
                .cluster()
                .memberPromote(MemberPromoteRequest.newBuilder().setID(1).build()))
        .hasMessageContaining(EtcdError.MEMBER_NOT_FOUND.text());
  }

  @Test
  void theDocumentListsExactlyTheExportedMetrics() throws Exception {
    var document = MetricsDocument.read();
    assertThat(document.shown()).hasSizeGreaterThan(50).doesNotHaveDuplicates();
    assertThat(document.left())
        .hasSizeGreaterThan(15)
        .doesNotContainAnyElementsOf(document.shown());
    Awaitility.await()
        .untilAsserted(() -> {
          var shown = shown();
          assertThat(document.shown())
              .filteredOn(said -> !CONDITIONAL.contains(said))
              .filteredOn(said -> shown.stream().noneMatch(it -> MetricsDocument.names(said, it)))
              .as("documented, but not exported")
              .isEmpty();
        });
    assertThat(shown())
        .allMatch(document::shows, "is said to be shown")
        .noneMatch(document::leavesOut);
  }

  private static Set<String> shown() throws Exception {
    var names = new TreeSet<String>();
    for (var member : cluster.members()) {
      names.addAll(Scrape.of(member).types().keySet());
    }
    return names;
  }
}
