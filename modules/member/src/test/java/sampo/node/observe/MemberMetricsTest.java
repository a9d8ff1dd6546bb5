package sampo.node.observe;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sampo.monitoring.metrics.Metrics;
import sampo.service.Maintenance;

/// etcd's alert etcdDatabaseQuotaLowSpace fires when the total is above 95 % of the quota.
final class MemberMetricsTest {

  @ParameterizedTest
  @CsvSource({
    "105, 67, 78", // files above the quota, with much deleted data
    "60, 50, 60",
    "98, 94, 96",
    "10, 20, 20", // the files are measured before the last writes
    "200, 100, 100",
    "130, 120, 120",
  })
  void theTotalIsNearTheQuotaOnlyIfTheDataIs(long files, long inUse, long total) {
    assertThat(MemberMetrics.total(files, inUse, 100)).isEqualTo(total);
    assertThat(MemberMetrics.total(files, inUse, -1)).isEqualTo(Math.max(files, inUse));
  }

  @Test
  void theSizesOfOneScrapeAreOfOneMoment() {
    var metrics = new Metrics();
    var written = new AtomicLong();
    MemberMetrics.register(
        metrics, new Maintenance.StoreSize(() -> 0, written::incrementAndGet, 1000), () -> 7, 9);
    assertThat(new String(metrics.scrape(), StandardCharsets.UTF_8))
        .contains("etcd_mvcc_db_total_size_in_bytes 1\n")
        .contains("etcd_mvcc_db_total_size_in_use_in_bytes 1\n")
        .contains("sampo_store_file_bytes 0\n")
        .contains("sampo_index_memory_bytes 7\n")
        .contains("sampo_index_memory_limit_bytes 9\n");
  }
}
