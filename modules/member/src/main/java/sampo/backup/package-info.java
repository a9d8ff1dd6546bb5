/// Backups, the continuous archive, and undo.
///
/// | package | contents |
/// |---|---|
/// | [sampo.backup.undo] | brings keys back to a past state |
/// | [sampo.backup.past] | finds a past state in the store, the archive or a backup |
/// | [sampo.backup.archive] | scheduled backups, segments, timelines and retention |
/// | [sampo.backup.file] | the format of a backup |
/// | [sampo.backup.bolt] | the pages of etcd's files |
/// | [sampo.backup.destination] | directories, buckets and encryption |
@NullMarked
package sampo.backup;

import org.jspecify.annotations.NullMarked;
