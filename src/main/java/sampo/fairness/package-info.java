/// The order in which waiting work gets a saturated resource. The package has no threads, locks or
/// clocks: the owner of a resource locks its [sampo.fairness.FairQueue] and passes the time.
///
/// The package keeps its name, because a promised method returns [sampo.fairness.Flow].
@NullMarked
package sampo.fairness;

import org.jspecify.annotations.NullMarked;
