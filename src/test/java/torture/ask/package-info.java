/// Clients that use `SampoClient` over Pekko remoting while faults are injected, and the judges of
/// what they saw. Their events come from the event history of the workload ([sampo.tools.probe]),
/// which the members send over gRPC.
///
/// - [AskClients]: starts, stops and judges all of them
/// - [PutClient], [PutAttempt], [PutChecker]: writes that are sent again
/// - [LockOwner], [LockTurn], [LockChecker]: sessions and locks
/// - [WatchClient], [WatchChecker], [ServedTime]: watches
///
/// `ops/torture --clients` has whole [Applications] instead, over both transports:
///
/// - [RecipeLoad], [CounterLoad], [StateLoad]: the [Workload]s and their checks of safety, which
///   [Workers] run
/// - [Copies]: caches, projections and observers
/// - [Recovery]: the checks of liveness
///
/// `ops/torture --coordination` has [Services], which are processes:
///
/// - [ServiceProcess], [ServiceHistory]: one of them, and the checks of what all have reported
/// - [PlainClient], [StoreHistory]: the writer of the cached keys, and the store at each revision
@NullMarked
package torture.ask;

import org.jspecify.annotations.NullMarked;
