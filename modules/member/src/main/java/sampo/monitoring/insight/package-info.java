/// The load of a member: which requests arrive, where their time goes, which keys and clients cause
/// most of the work, and how that was in the last hour.
///
/// | class | contents |
/// |---|---|
/// | [Insight] | all of it, for one member |
/// | [Trace] | one request, from its arrival to its end |
/// | [Stages] | where the time of a request went |
/// | [HeavyHitters] | the busiest prefixes and clients, in bounded memory |
/// | [RecentMetrics] | a measurement every ten seconds, for an hour |
@NullMarked
package sampo.monitoring.insight;

import org.jspecify.annotations.NullMarked;
