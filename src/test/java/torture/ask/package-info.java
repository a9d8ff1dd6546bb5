/// Clients that use `SampoClient` over Pekko remoting while faults are injected, and the judges of
/// what they saw. Their events come from the event history of the workload ([sampo.tools.probe]),
/// which the members send over gRPC.
///
/// - [AskClients]: starts, stops and judges all of them
/// - [PutClient], [PutAttempt], [PutChecker]: writes that are sent again
/// - [LockOwner], [LockTurn], [LockChecker]: sessions and locks
/// - [WatchClient], [WatchChecker], [ServedTime]: watches
@NullMarked
package torture.ask;

import org.jspecify.annotations.NullMarked;
