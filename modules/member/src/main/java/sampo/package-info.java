/// Sampo, an etcd for the JVM. [SampoNode] starts one member.
///
/// To follow a write, read `sampo.service.Kv`, `sampo.service.request.RaftRequests`,
/// `actors.Leader`, `actors.Applier` and `sampo.state.apply.StateMachine`, in this order.
/// `docs/internals/architecture.md` describes the system and lists its packages.
@NullMarked
package sampo;

import org.jspecify.annotations.NullMarked;
