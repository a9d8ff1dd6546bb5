package sampo.monitoring.metrics;

import io.prometheus.metrics.core.datapoints.CounterDataPoint;
import io.prometheus.metrics.core.datapoints.DistributionDataPoint;
import io.prometheus.metrics.core.datapoints.GaugeDataPoint;
import io.prometheus.metrics.core.metrics.Histogram;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;

/// Metrics of the store: operations and their durations. Thread-safe.
public final class StoreMetrics {

  /// The `op` label of a proposal.
  public enum Operation {
    PUT("Put"),
    DELETE_RANGE("DeleteRange"),
    TXN("Txn"),
    COMPACTION("Compaction");

    private final String label;

    Operation(String label) {
      this.label = label;
    }
  }

  /// Work on the whole store.
  public enum Work {
    BACKUP,
    HASH,
    HASH_KV,
    DEFRAGMENTATION
  }

  private final CounterDataPoint ranges;
  private final CounterDataPoint puts;
  private final CounterDataPoint deletes;
  private final CounterDataPoint txns;
  private final GaugeDataPoint putBytes;
  private final CounterDataPoint slowApplies;
  private final CounterDataPoint refused;
  private final DistributionDataPoint[] applied;
  private final DistributionDataPoint[] failed;
  private final DistributionDataPoint rangeSeconds;
  private final Map<Work, DistributionDataPoint> workSeconds = new EnumMap<>(Work.class);

  public StoreMetrics(Metrics metrics) {
    ranges = metrics.counter("etcd_mvcc_range_total", "Ranges read here.");
    puts = metrics.counter("etcd_mvcc_put_total", "Keys put here.");
    deletes = metrics.counter("etcd_mvcc_delete_total", "Ranges deleted here.");
    txns =
        metrics.counter("etcd_mvcc_txn_total", "Transactions of more than one operation run here.");
    putBytes =
        metrics.gauge(
            "etcd_debugging_mvcc_total_put_size_in_bytes", "Bytes of keys and values put here.");
    slowApplies =
        metrics.counter(
            "etcd_server_slow_apply_total",
            "Requests that took longer to apply or to read than --warning-apply-duration.");
    refused =
        metrics.counter(
            "sampo_refused_entries_total",
            "Log entries that no member could apply because of a bug.");
    var apply =
        metrics.histogram(
            "etcd_server_apply_duration_seconds",
            "Time to apply a proposal to the store.",
            0.0001,
            20,
            "version",
            "op",
            "success");
    applied = byOperation(apply, "true");
    failed = byOperation(apply, "false");
    rangeSeconds = rangeSeconds(metrics);
    for (Work work : Work.values()) {
      workSeconds.put(work, histogram(metrics, work));
    }
  }

  private static Histogram histogram(Metrics metrics, Work work) {
    return switch (work) {
      case BACKUP ->
          metrics.histogram(
              "etcd_disk_backend_snapshot_duration_seconds",
              "Time from the beginning of a copy of the store to its end.",
              0.01,
              17);
      case HASH ->
          metrics.histogram(
              "etcd_mvcc_hash_duration_seconds", "Time to compute a hash of all rows.", 0.01, 15);
      case HASH_KV ->
          metrics.histogram(
              "etcd_mvcc_hash_rev_duration_seconds",
              "Time to compute a hash of the keys at a revision.",
              0.01,
              15);
      case DEFRAGMENTATION ->
          metrics.histogram(
              "etcd_disk_backend_defrag_duration_seconds",
              "Time to compact the files of the store.",
              0.1,
              13);
    };
  }

  private static DistributionDataPoint rangeSeconds(Metrics metrics) {
    return metrics
        .histogram(
            "etcd_server_range_duration_seconds", "Time to read a range.", 0.0001, 20, "success")
        .labelValues("true");
  }

  /// A proposal has been applied, or the store has refused it.
  public void applied(Operation operation, boolean success, double seconds) {
    (success ? applied : failed)[operation.ordinal()].observe(seconds);
  }

  /// A request took longer than `--warning-apply-duration`.
  public void slow() {
    slowApplies.inc();
  }

  /// An entry of the log could not be applied because of a bug.
  public void refused() {
    refused.inc();
  }

  /// A key has been put, by a request of its own or in a transaction.
  public void put(int keyAndValueBytes) {
    puts.inc();
    putBytes.inc(keyAndValueBytes);
  }

  /// A range has been deleted, by a request of its own or in a transaction.
  public void deleted() {
    deletes.inc();
  }

  /// A transaction of more than one operation has been run.
  public void txn() {
    txns.inc();
  }

  /// A range has been read in a transaction.
  public void ranged() {
    ranges.inc();
  }

  /// A range has been read by a request of its own.
  public void range(double seconds) {
    ranges.inc();
    rangeSeconds.observe(seconds);
  }

  /// Work on the whole store has been completed or aborted.
  public void worked(Work work, double seconds) {
    Objects.requireNonNull(workSeconds.get(work)).observe(seconds);
  }

  private static DistributionDataPoint[] byOperation(Histogram apply, String success) {
    var operations = Operation.values();
    var points = new DistributionDataPoint[operations.length];
    for (var operation : operations) {
      points[operation.ordinal()] = apply.labelValues("v3", operation.label, success);
    }
    return points;
  }
}
