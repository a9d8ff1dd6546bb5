/// An ordered store of byte arrays on disk: LevelDB, with its native library or in Java.
///
/// Both libraries have faults that can lose or corrupt data, and most classes here are guards
/// against them. In this package, *log* and *manifest* are LevelDB's own files, and a *volume* is
/// one of the databases that make up the journal (`RecordLog`).
///
/// # Faults of the native library
///
/// By their symbols, all native builds are LevelDB 1.13 of 2013. Later releases of LevelDB, named
/// in parentheses, have fixed these faults:
///
/// - Writes through memory maps end the process on a full disk (1.15). On Linux, `AllocatedFiles`
///   allocates the space first.
/// - Writes continue after a failed sync of the log (1.15). Here no write follows a failed one, and
///   the member stops.
/// - Files are deleted after a failed write to the manifest (1.15). On Linux, `ManifestGuard` keeps
///   them and fails the next write. In Java, `GuardedVersions` does.
/// - A record of the manifest that can be neither synced nor read counts as unwritten: its tables
///   are deleted, and its work is repeated (1.15). On Linux, `ManifestGuard` keeps the tables and
///   fails the next write. `Preflight` drops the repetition.
/// - A torn last record makes the manifest corrupt (1.16). `Preflight` drops it, if all files of
///   the state before it exist.
/// - A corrupt table or a missing manifest counts as another error (1.18, 1.21). Checksums and
///   `Preflight` decide.
/// - Bloom filters differ between CPUs (1.18). Sampo uses none.
/// - Versions of a key in two tables of one level are compacted apart (1.22 and later). Only
///   LevelDB's snapshots keep such versions, and Sampo takes none.
/// - The first manifest of a database is not synced (1.23). `Preflight` creates a database again if
///   it has no rows.
/// - A failure to close a log is ignored (after 1.23). `UnsyncedLogs` syncs earlier logs at each
///   sync. In Java, an error that only the close sees is still ignored.
///
/// # Further faults of LevelDB in Java
///
/// - It compacts parts of level 0, and puts new rows below older ones, so that deleted rows return.
///   `GuardedVersions` puts all new rows at level 0, and compacts it as a whole.
/// - It may recover a log twice after a crash, or fail at a torn header. `Preflight` numbers new
///   files above all others, and cuts the log after its last whole write.
/// - It ignores that a full disk has taken only a part of a write. `GuardedDb` checks the length of
///   the log, and `GuardedVersions` each new table.
/// - It retries a failed compaction for ever, while writes wait. `GuardedDb` fails them.
/// - It takes a table for empty if it cannot look up its size, and creates an empty database if it
///   cannot look up `CURRENT`. `GuardedVersions` and `GuardedDb` fail instead, before a file is
///   deleted. `CURRENT` then names the first manifest, so `Preflight` tries the others.
/// - It verifies no checksum of a block. `TableFile` does.
///
/// `BackendFaultsTest` tests the guards, `attack.DiskTest` a full disk, and `StoreModelTest`
/// compares both libraries with a model. `-Dbackend.restarts=1000` and `-Dstore.rounds=20` make the
/// first and the last run longer.
///
/// # Opening a database
///
/// Both libraries take a log that is missing or unreadable for an empty one, skip a corrupt part of
/// it, and then delete it. So an opening has three steps, at a startup and at a reopening:
///
/// 1. `Preflight` checks that the files of the manifest exist, and cuts the logs at their first
///    gap. So the database has all writes up to some point, and none after it. Only a directory
///    without logs and tables becomes a new database, and never at a reopening. `Preflight` then
///    writes a manifest with the first number of this opening.
/// 2. The library makes a table of the log, and writes a new manifest. Sampo keeps it from deleting
///    any file yet, but cannot do so for the native library on macOS.
/// 3. The new manifest must have the last write that step 1 has found, and must be durable. The
///    native library's `LOG` must not mention a failure that it has ignored. Then `DbHandle`
///    deletes the manifest of step 1 and the old log. If the opening is interrupted before that,
///    the next one starts from the old files.
///
/// An opening can therefore lose the last writes. That is harmless for the store, because the
/// journal has them. The journal must lose none: `Volumes` compares its end with the file
/// `journal-end`.
///
/// # Files of different copies
///
/// A copy that deletes nothing overwrites the files with fixed names, and leaves numbered files of
/// the former content beside its own. So the files with fixed names say what counts:
///
/// - `CURRENT` decides the manifest, and through it the tables and logs. Other files are told apart
///   by the upper half of their number, which is random for each opening (`DatabaseFiles`).
/// - `journal/id` and `journal-end` decide the newest volume. Its file `previous` names the one
///   before, and so on. Other volumes are told apart by their file `ID.opening` (`LogEnd`,
///   `Volumes`).
/// - `stamp` decides whether journal, store and indexes are of one startup. The upper half of the
///   store's stamp is its opening (`sampo.datadir.StampedDirectory`).
///
/// # Files of an open database
///
/// LevelDB keeps its files open, and does not notice if another program deletes them. So
/// `NeededFiles` looks up the log before each write. A periodic check also covers `CURRENT`, the
/// manifest and some of the tables.
///
/// - If the current log is gone, its rows are still in memory, and are saved as a table.
/// - If the log of a closed volume is gone, the member still holds it open, and writes it again
///   (`ClosedVolume`). If that is impossible, it compacts the Raft log past that volume
///   (`Raft.EventsLost`). It does not replace its journal: a job that deletes `*.log` hits all
///   members at once, and none of them could then vote.
/// - Any other loss counts as corruption, unless the directory itself was replaced.
///   `OpenedDirectory` compares its inode before a file is created or deleted by its path. A
///   compaction that is running may still leave a new table in the other directory.
///
/// A file that is shortened while the native library has it mapped can end the process with SIGBUS.
///
/// # Files that only grow
///
/// LevelDB appends to its manifest and to `LOG` until it is closed, and the native library holds
/// the whole manifest in memory while it opens a database. `MetadataFilesTest` tests these bounds:
///
/// - At startup, `Preflight` replaces the manifest by one that names only the current tables. A
///   large `LOG` is deleted.
/// - While a member runs, `LevelDb` reopens the store when both files together exceed the limit of
///   `MetadataFiles`. That is postponed while a backup, a continuous archive that is behind, or
///   another reader has a cursor open, and while the disk is nearly full.
/// - The journal needs no such bound: its volumes have no compactions, and are deleted as a whole.
///
/// # macOS and Windows
///
/// On macOS the native library has none of the guards that replace its functions, so a disk that
/// becomes full ends the process. `LevelDb` empties the cache of the drive after each synced write,
/// but nothing does between the steps of a compaction. So only LevelDB in Java keeps data through a
/// power cut there.
///
/// Windows always uses LevelDB in Java, and has these limits:
///
/// - Java cannot sync a directory, so a power cut may lose a new or renamed file, with acknowledged
///   writes in it. They do survive the end of the process.
/// - A member keeps no `DiskReserve`.
/// - A file that a virus scanner or an indexer holds open may not be renamed or deleted, which can
///   stop the member.
/// - A running member does not notice that a file was replaced by one that is at least as long.
@NullMarked
package sampo.storage;

import org.jspecify.annotations.NullMarked;
