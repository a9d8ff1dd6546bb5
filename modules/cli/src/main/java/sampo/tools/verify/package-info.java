/// Checks the history of a cluster against the guarantees of etcd. It does not depend on how Sampo
/// works: the same code judges a simulated cluster, real processes, and an etcd cluster.
///
/// How a verdict about key-value operations is reached:
///
/// 1. The clients record each request as an [Operation], with its call time, its end time and its
///    [Outcome].
/// 2. If the store was in use before or has other users, a [LiveHistory] collects the operations.
///    Revisions that no response explains are looked up in the store.
/// 3. [RevisionOrder] checks that revisions never decrease in real time. [UnknownWrites] finds the
///    writes without a response that took effect. [RevisionNumbering] renumbers the revisions as if
///    the store had been empty.
/// 4. [Linearizability] starts a [Search] for an order of the operations. In this order, the
///    sequential [KvModel] must give exactly the recorded responses.
/// 5. If there is such an order, the verdict is [Verdict.Linearizable]. If there is none,
///    [Shrinker] reduces the history to a few operations that contradict each other, and the
///    verdict is [Verdict.NotLinearizable]. If the search takes too many steps, the verdict is
///    [Verdict.Undecided].
///
/// How a verdict about watches and leases is reached:
///
/// 1. The events that all members send at the end are merged into one event history.
/// 2. The event history is compared with the writes that clients tried, and with the keys that
///    exist at the end.
/// 3. One judge for each subject compares the event history with the responses that clients
///    received. It reports a [Violation] for every broken [Guarantee].
///
/// Where a thing is found:
///
/// - [Operation], [Outcome]: the recorded history
/// - [LiveHistory], [RevisionOrder], [UnknownWrites], [RevisionNumbering]: histories of running
///   stores
/// - [Linearizability], [Verdict]: the check and its result
/// - [Search], [SearchItem], [Linearization], [ResponseFacts], [Evidence], [Shrinker]: the search
/// - [KvModel], [KvState], [Compares], [Selection]: the sequential model
/// - [OperationText], [Headers]: formatting of operations, and response headers
/// - [Guarantee], [Violation]: the guarantees beside linearizability
/// - `watches`, `leases`: the checker of each subject; the tests add `permissions` and
///   `compactions`
@NullMarked
package sampo.tools.verify;

import org.jspecify.annotations.NullMarked;
