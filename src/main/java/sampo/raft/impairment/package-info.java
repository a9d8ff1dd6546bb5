/// The reaction of a member to its own impairment, as rules without threads and clocks: it
/// withdraws from its clients ([sampo.raft.impairment.Withdrawal]), and gives leadership to a
/// better member ([sampo.raft.impairment.Succession]). Both compare the member with its peers,
/// never with a limit alone.
@NullMarked
package sampo.raft.impairment;

import org.jspecify.annotations.NullMarked;
