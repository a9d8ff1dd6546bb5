package sampo.health;

import java.util.function.ToDoubleFunction;
import sampo.components.MemberComponents;
import sampo.monitoring.insight.DataIdentity;
import sampo.monitoring.insight.LastRecovery;
import sampo.monitoring.metrics.Metrics;

/// The cluster and the history that a member's data belong to, and their recovery, as metrics.
record IdentityMetrics(MemberComponents parts) {

  DataIdentity identity() {
    var store = parts.state().store();
    var diverged =
        parts.status().divergedPeers().stream().map(id -> Long.toHexString(id.value())).toList();
    return DataIdentity.of(store.lineage(), store.view().revision(), diverged);
  }

  void register(Metrics metrics) {
    var cluster = Long.toHexString(parts.settings().initialCluster().clusterId());
    metrics.gauges(
        "sampo_cluster_identity",
        "1, with the cluster and the timeline of this member's data.",
        set -> set.of(1, cluster, identity().timeline()),
        "cluster_id",
        "timeline");
    metrics.gauge(
        "sampo_diverged_peers",
        "Members that this one rejects, because they have another history.",
        () -> identity().diverged().size());
    ofRecovery(
        metrics,
        "sampo_recovery_age_seconds",
        "Time since the cluster was restored or continued.",
        last -> last.millis() == 0 ? Double.NaN : (parts.time().millis() - last.millis()) / 1e3);
    ofRecovery(
        metrics,
        "sampo_recovery_state_timestamp_seconds",
        "Time of the state from which it went on, since 1970; 0 if unknown.",
        last -> last.recovered().stateMillis() / 1e3);
    ofRecovery(
        metrics,
        "sampo_recovery_revision",
        "Revision of the state from which it went on.",
        last -> (double) last.recovered().revision());
  }

  private void ofRecovery(
      Metrics metrics, String name, String help, ToDoubleFunction<LastRecovery> value) {
    metrics.gauges(
        name,
        help,
        set ->
            LastRecovery.of(parts.state().store().lineage())
                .ifPresent(last -> set.of(value.applyAsDouble(last), last.label())),
        "kind");
  }
}
