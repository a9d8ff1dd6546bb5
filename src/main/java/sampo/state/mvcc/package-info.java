/// The key-value store: etcd's multi-version key space on an ordered store of bytes.
///
/// Every write makes a new revision, and a revision never changes. A read names the revision that
/// it wants (https://etcd.io/docs/latest/learning/data_model/). One thread writes, in batches;
/// reading is thread-safe and takes no locks.
///
/// Where a thing is found:
///
/// - The store: [sampo.state.mvcc.Store] opens, writes, compacts and closes it. `Recovery` and
///   `IndexLoader` restore its state at a start, `IndexCheckpoint` makes that faster.
/// - Writing: [sampo.state.mvcc.Batch] executes proposals, `Writer` holds their changes until the
///   commit.
/// - Reading: [sampo.state.mvcc.View] executes reads on a `CommittedState`, the state after one
///   commit. `ReadState` is what reads and open batches have in common.
/// - Requests: `RangeRead`, [sampo.state.mvcc.RangePages], `TxnPlan`, `TxnRun` and `Compares` have
///   etcd's rules for ranges and transactions.
/// - Keys in memory: the package `index` has all keys with their revisions, `ValueCache` the values
///   that are read often.
/// - Rows on disk: `RowKey` and `StoreHead` define them, [sampo.storage.Backend] stores them.
/// - Events for watchers: [sampo.state.mvcc.EventLog] has the newest ones, `EventScan` reads older
///   ones from disk.
/// - Compaction: `CompactionSweep` finds the revisions that can be deleted.
/// - Backups: [sampo.state.mvcc.StoreImage] shows all rows of one moment to them,
///   [sampo.state.mvcc.RestoredRows] writes those of a backup. [sampo.state.mvcc.BackupSource]
///   sends a store to another member, which reads it with [sampo.state.mvcc.BackupStream].
///   [sampo.state.mvcc.Backup] reads the same format from a file. `BackupFormat` describes it.
/// - Comparing members: [sampo.state.mvcc.KeyHash].
/// - Leases: [sampo.state.mvcc.LeaseCheck] is the store's access to them, and
///   [sampo.state.mvcc.KeysByLease] has their keys.
///
/// The package uses neither Pekko nor gRPC. Requests and responses are the generated messages of
/// `etcdserverpb`; of a response header only `revision` is set here.
@NullMarked
package sampo.state.mvcc;

import org.jspecify.annotations.NullMarked;
