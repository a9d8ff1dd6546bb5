/// etcd's Watch (https://etcd.io/docs/latest/learning/api/#watch-api), without a transport.
///
/// Watchers have no queues of events. The events are kept once, in [sampo.state.mvcc.EventLog]. A
/// watcher is a cursor into it, which moves as fast as the client receives responses. A commit only
/// marks and wakes the streams that it concerns.
///
/// One response may carry several revisions, always complete ones unless the watcher has asked for
/// fragments. Its header has the revision up to which the watcher has no other events, so a client
/// that resumes from there loses nothing.
///
/// Where a thing is found:
///
/// - [sampo.state.watch.Hub] knows all watchers of the member and marks streams after a commit
///   (`StreamMark`).
/// - [sampo.state.watch.WatchStream] executes the requests of one client.
/// - `StreamWatchers` delivers events to the watchers of a stream. The steps and the invariants of
///   delivery are described there. `UnsyncedWatchers` are those that are behind.
/// - `CatchUpScheduler` reads events from disk that the event log no longer holds.
/// - `WatcherIndex` and `IntervalTree` find the watchers of a key.
/// - `SortedEvents` groups events by watcher; `WatchResponses` builds the messages.
///
/// Only one thread at a time uses a stream, that of the client's connection. Nothing here blocks or
/// starts threads, so tests can execute every step.
@NullMarked
package sampo.state.watch;

import org.jspecify.annotations.NullMarked;
