/// The load of a member: which requests arrive, where their time goes, which keys and clients cause
/// most of the work, and how that was in the last hour.
///
/// | class | contents |
/// |---|---|
/// | [sampo.insight.Insight] | all of it, for one member |
/// | [sampo.insight.Trace] | one request, from its arrival to its end |
/// | [sampo.insight.Stages] | where the time of a request went |
/// | [sampo.insight.HeavyHitters] | the busiest prefixes and clients, in bounded memory |
/// | [sampo.insight.History] | a measurement every ten seconds, for an hour |
@NullMarked
package sampo.insight;

import org.jspecify.annotations.NullMarked;
