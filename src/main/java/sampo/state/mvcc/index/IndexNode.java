package sampo.state.mvcc.index;

import org.jspecify.annotations.Nullable;

/// A node of the index, a B-tree of all keys with their histories. A node is also the root of the
/// index of all keys below it.
///
/// The tree is persistent: an [IndexEdit] copies the nodes that it changes and shares the others,
/// so a published index never changes. Each node has the number of existing keys below it, so that
/// the keys of a range can be counted at the newest revision without visiting them. It also has the
/// newest store revision below it, so that a count at an older revision only visits the nodes that
/// have been written since.
///
/// The bounds of ranges are nullable; null stands for the end of the key space.
public abstract sealed class IndexNode permits IndexLeaf, IndexBranch {

  /// The memory that [#memory] reserves for each existing key. One request can delete all keys,
  /// which needs memory for each of them, and must be possible when the index is full.
  static final int DELETION_BYTES = 24;

  /// The edit that created this node and may modify it in place.
  final Object owner;

  int size;

  /// The number of keys below that exist at the newest revision.
  int live;

  /// The number of all revisions below.
  long revisions;

  /// The size of the rows of these revisions, in bytes.
  public long weight;

  /// The part of [#weight] that is not history: the newest revisions of the keys that exist.
  long currentWeight;

  /// The approximate memory of the keys and their histories below, in bytes, with the reserve for
  /// their deletion.
  public long memory;

  /// An upper bound of the store revisions below.
  long newest;

  IndexNode(Object owner) {
    this.owner = owner;
  }

  /// A node with the size and the sums of another one.
  IndexNode(Object owner, IndexNode other) {
    this.owner = owner;
    this.size = other.size;
    this.live = other.live;
    this.revisions = other.revisions;
    this.weight = other.weight;
    this.currentWeight = other.currentWeight;
    this.memory = other.memory;
    this.newest = other.newest;
  }

  /// The index without keys.
  public static IndexNode empty() {
    return new IndexLeaf(new Object());
  }

  /// Receives keys with their revision at the requested store revision. Both are new objects.
  @FunctionalInterface
  public interface Visitor {
    /// Returns whether to go on.
    boolean visit(byte[] key, KeyRevision keyRevision);
  }

  /// Receives keys without a copy of their bytes or revisions.
  @FunctionalInterface
  public interface CursorVisitor {
    /// Returns whether to go on.
    ///
    /// @param cursor moves on after this call
    boolean visit(KeyCursor cursor);
  }

  /// Receives keys with their whole histories.
  @FunctionalInterface
  public interface HistoryVisitor {
    /// Returns whether to go on.
    boolean visit(byte[] key, KeyHistory history);
  }

  /// The history of `key`; null if there is none.
  abstract @Nullable public KeyHistory get(byte[] key);

  /// The number of keys in a range that existed at a store revision.
  public abstract long count(byte @Nullable [] from, byte @Nullable [] to, long revision);

  /// The bytes of all revisions of the keys from `from` on and before `to`.
  public abstract long bytes(byte @Nullable [] from, byte @Nullable [] to);

  /// As [#bytes], without history.
  public abstract long currentBytes(byte @Nullable [] from, byte @Nullable [] to);

  /// About the [#memory] that the leaves would have after a compaction of all history.
  public abstract long currentMemory();

  /// The key at an offset below [#currentBytes], if the keys are laid out in order.
  public abstract byte[] keyAtByte(long offset);

  /// The key at an offset below [#currentMemory], or one of its leaf.
  public abstract byte[] keyAtMemory(long offset);

  /// Visits the keys in a range that existed at a store revision, in key order.
  ///
  /// @return false if the visitor has stopped the visit
  public final boolean ascend(
      byte @Nullable [] from, byte @Nullable [] to, long revision, Visitor visitor) {
    return scan(from, to, revision, false, at -> visitor.visit(at.key(), at.keyRevision()));
  }

  /// As [#ascend], in either order, for a visitor that needs few of the keys, or needs them later.
  public abstract boolean scan(
      byte @Nullable [] from,
      byte @Nullable [] to,
      long revision,
      boolean descending,
      CursorVisitor visitor);

  /// Visits the keys from `from` on that may have revisions to remove after a compaction: at least
  /// all keys with more than one revision, and all deleted keys.
  public abstract boolean ascendCompactable(byte @Nullable [] from, HistoryVisitor visitor);

  /// Returns this node, or a copy, with the history of `key` set. The node must not be full.
  abstract IndexNode put(Object editor, byte[] key, KeyHistory history);

  /// Returns this node, or a copy, without `key`, which must exist.
  abstract IndexNode remove(Object editor, byte[] key);

  /// Returns this node if `editor` owns it, otherwise a copy that `editor` owns.
  abstract IndexNode editable(Object editor);

  /// A new node with the slots from `from` on and before `to`.
  abstract IndexNode slice(Object editor, int from, int to);

  /// A new node with the slots of this one and of the next, whose keys are all at or above
  /// `separator`.
  abstract IndexNode join(Object editor, byte[] separator, IndexNode next);

  /// Whether the slots of this node and of the next fit into one.
  abstract boolean canJoin(IndexNode next);

  /// The maximum number of slots.
  abstract int capacity();

  /// Whether this node must be split before a put. It then has at least two slots.
  abstract boolean isFull();

  /// Whether `key` belongs after the last slot.
  abstract boolean isBehind(byte[] key);

  /// A key that is at or below all keys of this node, and above all keys of the node before it.
  abstract byte[] separatorAfter(IndexNode previous);

  /// The number of revisions of all keys.
  public final long revisions() {
    return revisions;
  }

  /// The part of [#memory] that objects take now.
  public final long retainedMemory() {
    return memory - (long) live * DELETION_BYTES;
  }

  /// Whether this node should be merged with a neighbour, if both fit into one node.
  final boolean isSparse() {
    return size < capacity() / 4;
  }

  /// Whether nothing below was written after a store revision, so that the sums are valid for it.
  final boolean isUnchangedSince(long revision) {
    return newest <= revision;
  }

  /// Whether the sums show that no key below existed at a store revision. False if they cannot
  /// tell.
  final boolean isEmptyAt(long revision) {
    return live == 0 && isUnchangedSince(revision);
  }

  /// The slot at which to split a full node to make room for `key`. If keys are inserted in order,
  /// the left node stays almost full.
  final int splitPoint(byte[] key) {
    return isBehind(key) ? size - Math.max(1, size / 8) : size / 2;
  }
}
