/// The scheduled backups and the continuous archive in a [sampo.backup.destination.Destination].
/// docs/internals/data-files.md lists the files. The class of each has the format of its name, and
/// `SegmentFormat` that of the bytes. Numbers in names are decimal unless noted, and times are
/// milliseconds since 1970. Files with other names are ignored.
///
/// Each member archives what its own store applies, so a change of leader needs no handover, and
/// members need not share a destination. A member may be unable to decrypt its files, so all that
/// it needs to continue, check and delete them is in their names.
///
/// - A *segment* ([sampo.backup.archive.Segment]) has the changes between two positions of the
///   store.
/// - A *chain* ([sampo.backup.archive.Chain]) is a sequence of segments, of which each names the
///   hash of the one before. It can be restored from the first backup within it.
/// - A *timeline* ([sampo.backup.archive.TimelineFiles]) is one course of the log. Positions are
///   comparable only within it. The [sampo.backup.archive.Stamp] of a file and a
///   [sampo.raft.Lineage] tell whether the file belongs to it. A fork shares the older files with
///   its parent.
///
/// [sampo.backup.archive.Archiver] writes, [sampo.backup.archive.BackupRetention] chooses what to
/// delete, and [sampo.backup.archive.Archive] reads. [sampo.backup.archive.UnstampedFiles] has all
/// rules for the files of releases up to 0.3.
@NullMarked
package sampo.backup.archive;

import org.jspecify.annotations.NullMarked;
