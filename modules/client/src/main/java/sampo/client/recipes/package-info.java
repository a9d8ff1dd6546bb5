/// The rules of sessions, locks and caches that need no client. Not for applications.
///
/// | type | what it does |
/// |---|---|
/// | `LeaseKeeper` | the renewals of a session, and its end by the local clock |
/// | `LockQueue` | the keys of locks, semaphores and elections, and their turns |
/// | `CachedKeys`, `Confirmations` | the keys of a cache at one revision; their age |
@NullMarked
package sampo.client.recipes;

import org.jspecify.annotations.NullMarked;
