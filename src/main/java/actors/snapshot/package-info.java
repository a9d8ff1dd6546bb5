/// The transfer of the store to a member whose log lacks compacted entries. [SnapshotTransfer] is
/// the actor. It transfers the files of the store ([FileTransfer]), or its rows if the leader
/// cannot send files.
@NullMarked
package actors.snapshot;

import org.jspecify.annotations.NullMarked;
