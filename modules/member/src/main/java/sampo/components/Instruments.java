package sampo.components;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import sampo.api.dashboard.Reports;
import sampo.monitoring.insight.Diagnosis;
import sampo.monitoring.metrics.DiskMetrics;
import sampo.monitoring.metrics.LeaseMetrics;
import sampo.monitoring.metrics.Metrics;
import sampo.monitoring.metrics.StoreMetrics;

/// The metrics of a member that its store and its actors update.
///
/// @param registry all metrics of the member
/// @param reports what the web page shows of the member
/// @param checks add the findings of components that keep their own evidence
public record Instruments(
    Metrics registry,
    LeaseMetrics leases,
    DiskMetrics disk,
    ApplyMetrics applied,
    Reports reports,
    List<Consumer<Diagnosis>> checks) {

  /// @param slowApply see [ApplyMetrics]
  static Instruments create(Duration slowApply) {
    var registry = new Metrics();
    var disk = new DiskMetrics(registry);
    return new Instruments(
        registry,
        new LeaseMetrics(registry),
        disk,
        new ApplyMetrics(new StoreMetrics(registry), disk, slowApply),
        new Reports(),
        new CopyOnWriteArrayList<>());
  }
}
