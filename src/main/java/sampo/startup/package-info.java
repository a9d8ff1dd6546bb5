/// The decision how a member starts: it resumes, joins, bootstraps, restores, continues, or waits
/// with a reason.
///
/// - [Evidence] is the input: the operator's [StartupFlags], the member's [Disk], the [Standing] of
///   each known member, and the [Backups] in its location.
/// - [StartupRules#decide] is a pure function from that to a [Decision]. [RecoveryRules] has its
///   rules for a cluster without a running member, and [Remedies] the ways out of a wait.
/// - [Startup] gathers the evidence and carries the decision out, through a [Machine].
///
/// Nothing here has a thread, a clock, a file or a socket, so the simulator runs all of it.
@NullMarked
package sampo.startup;

import org.jspecify.annotations.NullMarked;
