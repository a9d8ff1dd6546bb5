/// A member's background tasks: checkpoints of the index, the compaction of LevelDB's files, the
/// root user, and the publication of its URLs.
@NullMarked
package sampo.node.tasks;

import org.jspecify.annotations.NullMarked;
