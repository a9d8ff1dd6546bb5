/// Runs a workload on a running cluster of Sampo or etcd, and checks whether the cluster keeps its
/// guarantees. All keys are under one prefix, which is empty before and after the workload.
///
/// Where a thing is found:
///
/// - [Probe]: starts, stops and judges a workload
/// - [Plan]: its parameters
/// - [KeyClient], [RequestChooser], [Kind]: the clients of the shared keys and their requests
/// - [SideClients]: starts the clients beside them
/// - [Watcher], [WatcherStream], [ReceivedEvents]: clients that watch
/// - [LeaseClient], [KeepAliveStream]: clients with leases
/// - [Extension]: lets tests add clients that compact and that change permissions
/// - [Endpoints], [Keys]: connections and requests
/// - [Recorder], [Call]: the recorded calls
/// - [RevisionLookup], [HistoryReplay], [Durability], [AcknowledgedWrite]: what is read from the
///   members after the workload
/// - [SideChecker]: the checker of the side clients
/// - [Findings], [SideFindings], [FindingsReport]: the results
@NullMarked
package sampo.tools.probe;

import org.jspecify.annotations.NullMarked;
