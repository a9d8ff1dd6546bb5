/// The data directory of a member: who owns it ([DataDirectory], [DirectoryOwner]), its repair at
/// startup ([DirectoryRepair]), and the directories that a restore, etcd or a store transfer has
/// written.
///
/// # Missing files
///
/// A member checks the files of its store and its journal at startup, and periodically while it
/// runs (`sampo.health.FileChecks`). It reacts to the work of another program as follows:
///
/// - A deleted `*.log` of a running member is saved again.
/// - After the loss of an older volume of the journal, the volumes up to that one are deleted, once
///   the store has their entries. That takes seconds in a quiet cluster with a quorum. Steady
///   writes or a snapshot for another member can delay it. If the member needs a lost entry before
///   that, the next rule applies.
/// - After any other loss in the journal, a member with peers begins a new journal, and does not
///   vote until it has caught up. A single member stops.
/// - After any other loss in the store, a member with peers applies its log again, or fetches the
///   store of another member. A single member applies its log again, or stops.
/// - After the loss of `manifest` or a `stamp`, the member logs an error, and does not start again.
///
/// After an I/O error or a lack of permission, a member stops and deletes nothing.
///
/// A member cannot notice these losses:
///
/// - The whole directory, or the journal together with the file `journal-end`, is replaced by an
///   older copy. A leader notices it if the member had acknowledged the lost entries to it.
/// - The newest log of the journal is replaced by a copy from the time when it was open, and the
///   store has applied nothing later. The same leader notices that.
/// - The last 30 s or so of the journal are cut off after a crash of the machine, because
///   `journal-end` is synced only at shutdown.
/// - The end of the journal is cut off under `--unsafe-no-fsync`, or in the directory of a release
///   that writes no `journal-end`.
///
/// # Copied and swapped directories
///
/// - A copy of a stopped member's directory is served, also if it was made in two passes or over
///   other files. The files of other copies are deleted.
/// - The result of a restore that was unpacked over a directory that has run is rejected.
/// - A journal and a store of different startups, as an interrupted copy leaves them, are rejected,
///   and nothing is changed. The member accepts one that is only one startup newer, because a crash
///   during a startup leaves the same.
/// - With a copy of a running member's directory, the member serves a state from the time of the
///   copy. A single member continues from a store that is newer than its journal, with a warning. A
///   member with peers treats such a journal as lost, and any member a file that the copy has
///   missed. `DirectoryBackup` takes most of the copies that a member rejects.
/// - If the data directory, `member`, `store` or `journal` is moved, replaced or deleted while the
///   member runs, it stops at its next write or its next check, and repairs nothing.
/// - Entries with other names, such as `lost+found`, are ignored.
///
/// A member does not always see that a copy over other data has ended in the middle of `store`, so
/// that the file `stamp` is of one copy and the rest of the other. A copy of a running member that
/// is unpacked over later files of the same run can continue with these, if its last log was full.
@NullMarked
package sampo.datadir;

import org.jspecify.annotations.NullMarked;
