/// The checks of a running member, and what it does when one fails.
///
/// - [HealthChecks] has the findings for `doctor` and the page.
/// - [ImpairmentChecks] withdraws a member that cannot serve, or hands its leadership over.
/// - [CorruptionChecks] scans the store, and compares its hash with those of the peers.
/// - [StoreFailures] stops a member whose store has failed, or lets it repair that.
@NullMarked
package sampo.health;

import org.jspecify.annotations.NullMarked;
