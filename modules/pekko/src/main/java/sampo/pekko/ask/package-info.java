/// Sampo for actors: a typed protocol for the ask pattern, on the client of
/// [sampo.pekko.ClientSystem].
///
/// - [SampoStore]: the extension, which gives the actor.
/// - [Store]: its messages.
/// - `StoreActor`: turns requests into calls of the client. Its children are a `Subscription` for
///   each subscriber and prefix, and a `Candidacy` for each owner and name.
/// - `Requests`, `KeyOrder` and `KeyQueue`: the order of the commands for a key.
/// - `Replies`: failures that reach the right message adapter.
@NullMarked
package sampo.pekko.ask;

import org.jspecify.annotations.NullMarked;
