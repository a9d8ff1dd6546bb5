/// The checks of a running member, and what it does when one fails.
///
/// | class | checks | then |
/// |---|---|---|
/// | [HealthChecks] | disk, quota, certificates, peers and more | findings for `doctor` and the page |
/// | [ImpairmentChecks] | whether the member can serve | it withdraws, or hands its leadership over |
/// | [CorruptionChecks] | the store, and its hash against those of the peers | an alarm, or a failure of the store |
/// | [StoreFailures] | the failures of the store | the member stops, or repairs itself |
@NullMarked
package sampo.health;

import org.jspecify.annotations.NullMarked;
