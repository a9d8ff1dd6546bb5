/// The order in which waiting work gets a saturated resource. The package has no threads, locks or
/// clocks: the owner of a resource locks its [sampo.fairness.FairQueue] and passes the time.
///
/// The package keeps its name, because a promised method returns [sampo.fairness.Flow].
///
/// Clients are delayed first, and rejected last, because a quick rejection makes them retry in a
/// loop. etcd rejects all proposals while 5,000 entries are not applied.
///
/// Writes are ordered at the member that receives them, not at the leader. The messages between
/// members then name no clients, members of all releases work together, and a heavy client cannot
/// fill the connection to the leader. The price is that shares are equal only among the clients of
/// one member.
///
/// No order helps in these cases:
///
/// - A log entry is applied whole. A hash of the store and the compares of a transaction also run
///   without a break.
/// - A small request waits for the bytes that its own connection has sent before it.
/// - A client with gRPC keepalive may give up before the member rejects anything. Over remoting,
///   `SampoClient` takes a delay of `attempt-timeout` for a failure, and tries another member.
@NullMarked
package sampo.fairness;

import org.jspecify.annotations.NullMarked;
