package sampo.monitoring.metrics;

import io.prometheus.metrics.core.datapoints.CounterDataPoint;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.Gauge;

/// Results of the health checks of this member.
public final class HealthMetrics {

  private final CounterDataPoint successes;
  private final CounterDataPoint failures;
  private final Gauge lastOutcome;
  private final Counter outcomes;

  public HealthMetrics(Metrics metrics) {
    successes =
        metrics.unsuffixedCounter(
            "etcd_server_health_success", "Requests for /health that found the member healthy.");
    failures =
        metrics.unsuffixedCounter(
            "etcd_server_health_failures", "Requests for /health that found the member unhealthy.");
    lastOutcome =
        metrics.gauge(
            "etcd_server_healthcheck",
            "Outcome of each check when last made: 1 passed, 0 failed.",
            "type",
            "name");
    outcomes =
        metrics.counter(
            "etcd_server_healthchecks_total", "Checks made, by outcome.", "type", "name", "status");
  }

  /// A request for `/health` has been answered.
  public void health(boolean healthy) {
    (healthy ? successes : failures).inc();
  }

  /// A check of `/livez` or `/readyz` has been run.
  ///
  /// @param type `livez` or `readyz`
  public void check(String type, String name, boolean passed) {
    lastOutcome.labelValues(type, name).set(passed ? 1 : 0);
    outcomes.labelValues(type, name, passed ? "success" : "error").inc();
  }
}
