/// The actor that renews and expires leases on the leader, and forwards to the leader elsewhere.
/// [Lessor] has its messages, [LessorState] handles them.
@NullMarked
package actors.lease;

import org.jspecify.annotations.NullMarked;
