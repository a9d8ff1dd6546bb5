/// The transfer of the store to a member whose log lacks compacted entries. [SnapshotTransfer] has
/// the protocol; [SnapshotSender] and [SnapshotReceiver] are its two sides.
@NullMarked
package actors.snapshot;

import org.jspecify.annotations.NullMarked;
