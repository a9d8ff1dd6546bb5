/// Leases (https://etcd.io/docs/latest/learning/api/#lease-api): keys that are deleted unless their
/// owner renews the lease in time.
///
/// A lease has two parts. The replicated part, with its TTL and its keys, changes through the log
/// and is the same on every member. Its deadline exists only in the memory of the leader; each new
/// leader starts the deadlines again.
///
/// Where a thing is found, in this and in other packages:
///
/// - [sampo.state.lease.LeaseTable]: the replicated leases and their keys.
/// - [sampo.state.lease.Deadlines]: the deadlines, checkpoints and expiry of leases on the leader.
/// - [sampo.state.lease.LeaseQuestion] and [sampo.state.lease.LeaseAnswer]: requests to the leader
///   to renew a lease or to return its remaining time.
/// - `sampo.service.Leases`: etcd's Lease service, which receives the requests of clients.
/// - `actors.Lessor`: the actor of each member that has the deadlines while the member leads, and
///   forwards requests to the leader otherwise. `actors.LessorState` is its behaviour.
/// - `sampo.wire.LessorCodecs`: the bytes of the messages between the lessors of the members.
/// - `sampo.state.apply.StateMachine`: applies grants, revocations, expiries and checkpoints.
///
/// The package uses neither Pekko nor gRPC, and receives the time from its callers.
@NullMarked
package sampo.state.lease;

import org.jspecify.annotations.NullMarked;
