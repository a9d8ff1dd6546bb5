/// A journal, a snapshot store and a read journal of Pekko Persistence. Pekko loads this package
/// only if an application uses one of them; see `docs/guides/persistence.md`.
///
/// - [SampoJournal], [SampoSnapshotStore], [SampoReadJournalProvider]: the plugins that Pekko
///   creates.
/// - [SampoReadJournal], [ScalaReadJournal]: the queries.
/// - `Appends`, `CombinedTxns`: conditional writes of events, and one request for many of them.
/// - `Gaps`: the sequence numbers that entities have skipped.
/// - `Events`, `EventPages`: reading and deleting events.
/// - `Snapshots`: saving, loading and deleting snapshots, in parts.
/// - `JournalKeys`, `StoredEvent`, `StoredObject`, `SnapshotPart`: the stored format.
/// - `Operations`: the parts of transactions.
@NullMarked
package sampo.pekko.journal;

import org.jspecify.annotations.NullMarked;
