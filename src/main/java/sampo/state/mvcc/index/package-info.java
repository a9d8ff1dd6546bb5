/// The index of the store: all keys with their revisions, as a persistent B-tree in memory.
///
/// `IndexNode` is the tree, with `IndexBranch` and `IndexLeaf` as its nodes. `IndexEdit` makes a
/// new tree from a published one. `KeyHistory` has the revisions of one key. A leaf holds keys and
/// short histories in arrays (`PackedKeys`, `ShortHistory`), which `IndexFormat` writes to a
/// checkpoint.
@NullMarked
package sampo.state.mvcc.index;

import org.jspecify.annotations.NullMarked;
