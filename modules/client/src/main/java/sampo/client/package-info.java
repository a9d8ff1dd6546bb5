/// A client for Java applications. It talks to `sampo.api.pekko.AskServer` in each member, or to
/// any etcd over gRPC.
///
/// | type | what it does |
/// |---|---|
/// | [SampoClient] | the public API; begin here |
/// | [SampoClientBuilder] | the settings of a client that needs no actor system |
/// | [RunningWatch] | a watch with a callback |
/// | [ConnectionState] | whether the cluster serves the client; `ConnectionChecks` finds that out |
/// | [ClientSettings], [ClientException] | its settings and its errors |
/// | [WatchUpdate] | the elements of a watch; `WatchSteps` makes them from a series of requests |
/// | [KeySpace], [Codec], [MalformedPair] | keys and values of the application's types |
/// | [Transaction], [Counter] | conditions and operations that run together; a shared number |
/// | [RequestObserver] | metrics and traces of the requests |
/// | [Session], [RenewingSession] | a lease that is kept alive; a series of them |
/// | [Recipes], [HeldLock], [Leadership] | what a session can own |
/// | `BlockingLock`, `StandingCandidate` | the lock and the latch of `sampo.coordination` |
/// | `WatchedPrefix`, `WholeRevisions` | its cache |
/// | `WithPekko` | sources, and clients in actor systems |
/// | `KeyUpdates` | combines the concurrent updates of a key |
/// | `InnerClient` | the requests of sessions and of their locks |
/// | `LockCall`, `LockWaiter` | one call of a recipe; its place in a queue |
/// | `QueueWrites`, `TurnSearch` | the writes and the reads of that place |
/// | `Candidates` | the leader of an election, for those who watch it |
/// | `HeldKeys`, `OrphanedKeys` | owners without a key, and keys without an owner |
/// | `ClientCalls` | the requests in flight |
/// | `ClientCall`, `CallOutcome` | one request in flight, with its retries; how it ends |
/// | `MemberRouter`, `EndpointRouter` | the known members; which one gets the next request |
/// | `SecretEngines` | TLS with the secret of the members |
@NullMarked
package sampo.client;

import org.jspecify.annotations.NullMarked;
