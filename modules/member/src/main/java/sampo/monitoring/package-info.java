/// The view that operators have of a member: [sampo.monitoring.metrics] for Prometheus,
/// [sampo.monitoring.insight] for its load and the diagnosis of a cluster, and the log of
/// [sampo.monitoring.audit].
@NullMarked
package sampo.monitoring;

import org.jspecify.annotations.NullMarked;
