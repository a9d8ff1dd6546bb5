/// The rules of sessions, locks and caches that need no client. Not for applications.
///
/// | type | what it does |
/// |---|---|
/// | `LeaseKeeper` | the renewals of a session, and its end by the local clock |
/// | `LockQueue` | the keys of locks, semaphores and elections, and their turns |
/// | `Place`, `PlaceState` | one caller in a queue; its states and their transitions |
/// | `SessionQueues`, `ThreadHolds`, `Latches` | a session's places, threads and latches |
/// | `TimeLimit`, `ReleaseDeadline` | the deadlines of a `tryLock`, and of closing in an outage |
/// | `Responses` | whether the cluster is busy or silent at such a deadline |
/// | `CachedKeys` | the keys of a cache at one revision |
/// | `Confirmations`, `NewestRevision` | their age; the read that tells it |
@NullMarked
package sampo.client.recipes;

import org.jspecify.annotations.NullMarked;
