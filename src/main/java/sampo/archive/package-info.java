/// The scheduled backups and the continuous archive in a [sampo.destination.Destination]. The
/// formats are in docs/data-files.md.
///
/// Each member archives what its own store applies, so a change of leader needs no handover, and
/// members need not share a destination. A member may be unable to decrypt its files, so all that
/// it needs to continue and to delete them is in their names.
///
/// - A *segment* ([sampo.archive.Segment]) has the changes between two positions of the store.
/// - A *chain* ([sampo.archive.Chain]) is a sequence of segments without a gap. It can be restored
///   from the first backup within it.
/// - A *history* is a number that a member raises when its store does not continue its last
///   segment, as after a cluster was emptied. Positions are comparable only within one history.
///
/// [sampo.archive.Archiver] writes, [sampo.archive.Retention] chooses what to delete, and
/// [sampo.archive.Archive] reads.
@NullMarked
package sampo.archive;

import org.jspecify.annotations.NullMarked;
