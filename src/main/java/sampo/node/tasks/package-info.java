/// A member's background tasks: scheduled backups, checkpoints of the index, corruption checks, the
/// compaction of LevelDB's files, and the publication of its URLs.
@NullMarked
package sampo.node.tasks;

import org.jspecify.annotations.NullMarked;
