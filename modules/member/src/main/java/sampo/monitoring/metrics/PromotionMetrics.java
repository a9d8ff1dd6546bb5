package sampo.monitoring.metrics;

import io.prometheus.metrics.core.datapoints.CounterDataPoint;
import io.prometheus.metrics.core.metrics.Counter;

/// Requests of this member's clients to promote a learner, with etcd's names.
public final class PromotionMetrics {

  private final CounterDataPoint successes;
  private final Counter failures;

  public PromotionMetrics(Metrics metrics) {
    successes =
        metrics.unsuffixedCounter(
            "etcd_server_learner_promote_successes", "Learners that were made voters.");
    failures =
        metrics.unsuffixedCounter(
            "etcd_server_learner_promote_failures",
            "Promotions of learners that failed, by reason.",
            "Reason");
  }

  /// A learner has become a voter.
  public void succeeded() {
    successes.inc();
  }

  /// A promotion has failed.
  ///
  /// @param reason the text of the error
  public void failed(String reason) {
    failures.labelValues(reason).inc();
  }
}
