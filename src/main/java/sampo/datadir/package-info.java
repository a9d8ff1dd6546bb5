/// The data directory of a member: who owns it ([DataDirectory], [DirectoryOwner]), its repair at
/// startup ([DirectoryRepair]), and the directories that a restore, etcd or a store transfer has
/// written.
@NullMarked
package sampo.datadir;

import org.jspecify.annotations.NullMarked;
