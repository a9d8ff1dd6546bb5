/// The actions with which an operator ends a wait or an outage.
///
/// A [sampo.remedy.Remedy] is data. [sampo.remedy.Supervisor] turns it into the command that is
/// printed, and the operator of the simulator carries it out. Sampo itself never does.
@NullMarked
package sampo.remedy;

import org.jspecify.annotations.NullMarked;
