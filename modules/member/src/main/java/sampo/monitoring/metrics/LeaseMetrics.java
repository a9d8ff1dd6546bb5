package sampo.monitoring.metrics;

import io.prometheus.metrics.core.datapoints.CounterDataPoint;
import io.prometheus.metrics.core.datapoints.DistributionDataPoint;
import sampo.state.lease.LeaseListener;

/// Metrics of leases, with etcd's names.
public final class LeaseMetrics implements LeaseListener {

  private final CounterDataPoint granted;
  private final CounterDataPoint revoked;
  private final CounterDataPoint renewed;
  private final CounterDataPoint expired;
  private final DistributionDataPoint ttl;

  public LeaseMetrics(Metrics metrics) {
    granted = metrics.counter("etcd_debugging_lease_granted_total", "Leases granted.");
    revoked = metrics.counter("etcd_debugging_lease_revoked_total", "Leases that have ended.");
    renewed =
        metrics.counter("etcd_debugging_lease_renewed_total", "Leases renewed by this leader.");
    expired =
        metrics.counter(
            "etcd_debugging_server_lease_expired_total", "Leases ended by this leader.");
    ttl =
        metrics.histogram(
            "etcd_debugging_lease_ttl_total", "Time to live of leases granted.", 1, 24);
  }

  @Override
  public void granted(long seconds) {
    granted.inc();
    ttl.observe((double) seconds);
  }

  @Override
  public void revoked() {
    revoked.inc();
  }

  @Override
  public void renewed() {
    renewed.inc();
  }

  @Override
  public void expired() {
    expired.inc();
  }
}
