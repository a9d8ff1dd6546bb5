/// Locks, leadership and caches for code that blocks, on platform threads and on virtual ones.
///
/// | type | what it is | from |
/// |---|---|---|
/// | [FencedLock] | a reentrant `Lock` among processes | `session.reentrantLock(name)` |
/// | [LeaderLatch] | a candidate that stands until it is closed | `session.leaderLatch(...)` |
/// | [Leader] | who leads, for any process | `client.leader(name)` |
/// | [PrefixCache] | a local view of some keys | `keySpace.cache()` |
/// | [Fence] | the proof of one ownership | a lock or a latch |
/// | [LockLostException] | the news that a lock was lost | a lock |
///
/// `session` is a `sampo.client.RenewingSession`, and `keySpace` a `sampo.client.KeySpace`.
/// Applications implement only the listeners: the other interfaces may get further methods.
@NullMarked
package sampo.coordination;

import org.jspecify.annotations.NullMarked;
