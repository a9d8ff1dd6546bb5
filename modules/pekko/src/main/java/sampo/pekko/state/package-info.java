/// A durable state store of Pekko Persistence, which keeps each state in one key. Pekko loads this
/// package only if an application names the plugin; see `docs/guides/persistence.md`.
///
/// - [SampoStateStoreProvider]: the plugin that Pekko creates.
/// - [SampoStateStore]: its Java API. `ScalaStateStore` is the Scala API, which
///   `DurableStateBehavior` uses.
/// - `States`: reads, and writes that check the revision.
/// - `StateQueries`: changes by tag, and persistence ids.
/// - `StoredState`: the format of a value. `StateCodec` converts keys and application objects.
@NullMarked
package sampo.pekko.state;

import org.jspecify.annotations.NullMarked;
