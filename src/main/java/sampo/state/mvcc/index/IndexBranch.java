package sampo.state.mvcc.index;

import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An inner node of the tree.
public final class IndexBranch extends IndexNode {

  /// The maximum number of children: small, because a write copies whole nodes, but large enough
  /// for a tree of few levels.
  static final int SLOTS = 64;

  /// This object and its two arrays.
  private static final int OBJECT_BYTES = 112 + 2 * SLOTS * Integer.BYTES;

  /// The header and the padding of a separator.
  private static final int SEPARATOR_BYTES = 16;

  private static final byte[] LOWEST = {};

  /// All keys below child `i` are at or above `separators[i]`, except that child 0 also receives
  /// keys below its separator.
  private final byte[][] separators;

  private final @Nullable IndexNode[] children;

  /// The sum of the children.
  private long currentMemory;

  private IndexBranch(Object owner) {
    super(owner);
    this.separators = new byte[SLOTS][];
    this.children = new IndexNode[SLOTS];
    this.memory = OBJECT_BYTES;
  }

  private IndexBranch(Object owner, IndexBranch other) {
    super(owner, other);
    this.separators = other.separators.clone();
    this.children = other.children.clone();
    this.currentMemory = other.currentMemory;
  }

  /// A branch above nodes of one level, in key order.
  ///
  /// @param previous the node before the first of them; null if there is none
  static IndexBranch of(Object owner, @Nullable IndexNode previous, List<IndexNode> nodes) {
    IndexBranch branch = new IndexBranch(owner);
    IndexNode before = previous;
    for (IndexNode node : nodes) {
      branch.insert(branch.size, before == null ? LOWEST : node.separatorAfter(before), node);
      before = node;
    }
    return branch;
  }

  /// A new root above a full node, which is split to make room for `key`.
  static IndexBranch above(Object owner, IndexNode full, byte[] key) {
    IndexBranch branch = of(owner, null, List.of(full));
    branch.split(0, key);
    return branch;
  }

  IndexNode child(int slot) {
    IndexNode child = children[slot];
    if (child == null) {
      throw new IllegalStateException("no node in slot " + slot);
    }
    return child;
  }

  /// The slot of the child whose range contains `key`.
  private int slot(byte[] key) {
    int low = 1;
    int high = size;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (Arrays.compareUnsigned(separators[middle], key) <= 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low - 1;
  }

  private int first(byte @Nullable [] from) {
    return from == null ? 0 : slot(from);
  }

  private int last(byte @Nullable [] to) {
    return to == null ? size - 1 : slot(to);
  }

  @Override
  @Nullable
  public KeyHistory get(byte[] key) {
    return child(slot(key)).get(key);
  }

  @Override
  public long count(byte @Nullable [] from, byte @Nullable [] to, long revision) {
    if (from == null && to == null && isUnchangedSince(revision)) {
      return live;
    }
    int first = first(from);
    int last = last(to);
    long count = 0;
    for (int i = first; i <= last; i++) {
      count += child(i).count(i == first ? from : null, i == last ? to : null, revision);
    }
    return count;
  }

  @Override
  public long bytes(byte @Nullable [] from, byte @Nullable [] to) {
    if (from == null && to == null) {
      return weight;
    }
    int first = first(from);
    int last = last(to);
    long bytes = 0;
    for (int i = first; i <= last; i++) {
      bytes += child(i).bytes(i == first ? from : null, i == last ? to : null);
    }
    return bytes;
  }

  @Override
  public long currentBytes(byte @Nullable [] from, byte @Nullable [] to) {
    if (from == null && to == null) {
      return currentWeight;
    }
    int first = first(from);
    int last = last(to);
    long bytes = 0;
    for (int i = first; i <= last; i++) {
      bytes += child(i).currentBytes(i == first ? from : null, i == last ? to : null);
    }
    return bytes;
  }

  @Override
  public long currentMemory() {
    return currentMemory;
  }

  @Override
  public byte[] keyAtByte(long offset) {
    int slot = 0;
    long rest = offset;
    while (rest >= child(slot).currentWeight) {
      rest -= child(slot++).currentWeight;
    }
    return child(slot).keyAtByte(rest);
  }

  @Override
  public byte[] keyAtMemory(long offset) {
    int slot = 0;
    long rest = offset;
    while (rest >= child(slot).currentMemory()) {
      rest -= child(slot++).currentMemory();
    }
    return child(slot).keyAtMemory(rest);
  }

  @Override
  public boolean scan(
      byte @Nullable [] from,
      byte @Nullable [] to,
      long revision,
      boolean descending,
      CursorVisitor visitor) {
    int first = first(from);
    int last = last(to);
    for (int n = first; n <= last; n++) {
      int i = descending ? last - (n - first) : n;
      IndexNode child = child(i);
      if (!child.isEmptyAt(revision)
          && !child.scan(
              i == first ? from : null, i == last ? to : null, revision, descending, visitor)) {
        return false;
      }
    }
    return true;
  }

  @Override
  public boolean ascendCompactable(byte @Nullable [] from, HistoryVisitor visitor) {
    int first = first(from);
    for (int i = first; i < size; i++) {
      IndexNode child = child(i);
      if (child.revisions > child.live
          && !child.ascendCompactable(i == first ? from : null, visitor)) {
        return false;
      }
    }
    return true;
  }

  @Override
  IndexBranch put(Object editor, byte[] key, KeyHistory history) {
    IndexBranch branch = editable(editor);
    int slot = branch.slot(key);
    if (branch.child(slot).isFull()) {
      branch.split(slot, key);
      slot = branch.slot(key);
    }
    IndexNode child = branch.child(slot);
    branch.uncount(child);
    IndexNode changed = child.put(editor, key, history);
    branch.children[slot] = changed;
    branch.count(changed);
    return branch;
  }

  @Override
  IndexBranch remove(Object editor, byte[] key) {
    IndexBranch branch = editable(editor);
    int slot = branch.slot(key);
    IndexNode child = branch.child(slot);
    branch.uncount(child);
    IndexNode changed = child.remove(editor, key);
    branch.children[slot] = changed;
    branch.count(changed);
    if (changed.size == 0) {
      branch.delete(slot);
    } else if (changed.isSparse()) {
      branch.mergeWithNeighbour(slot);
    }
    return branch;
  }

  private void mergeWithNeighbour(int slot) {
    int left = slot + 1 < size ? slot : slot - 1;
    if (left >= 0 && child(left).canJoin(child(left + 1))) {
      replace(left, child(left).join(owner, separators[left + 1], child(left + 1)));
      delete(left + 1);
    }
  }

  private void split(int slot, byte[] key) {
    IndexNode full = child(slot);
    int at = full.splitPoint(key);
    IndexNode left = full.slice(owner, 0, at);
    IndexNode right = full.slice(owner, at, full.size);
    replace(slot, left);
    insert(slot + 1, right.separatorAfter(left), right);
  }

  private void replace(int slot, IndexNode child) {
    uncount(child(slot));
    children[slot] = child;
    count(child);
  }

  private void insert(int slot, byte[] separator, IndexNode child) {
    System.arraycopy(separators, slot, separators, slot + 1, size - slot);
    System.arraycopy(children, slot, children, slot + 1, size - slot);
    separators[slot] = separator;
    children[slot] = child;
    size++;
    memory += SEPARATOR_BYTES + separator.length;
    count(child);
  }

  /// Removes a slot whose child is empty or was merged into its neighbour.
  private void delete(int slot) {
    uncount(child(slot));
    memory -= SEPARATOR_BYTES + separators[slot].length;
    size--;
    System.arraycopy(separators, slot + 1, separators, slot, size - slot);
    System.arraycopy(children, slot + 1, children, slot, size - slot);
    separators[size] = LOWEST;
    children[size] = null;
  }

  private void count(IndexNode child) {
    live += child.live;
    revisions += child.revisions;
    weight += child.weight;
    currentWeight += child.currentWeight;
    currentMemory += child.currentMemory();
    memory += child.memory;
    newest = Math.max(newest, child.newest);
  }

  private void uncount(IndexNode child) {
    live -= child.live;
    revisions -= child.revisions;
    weight -= child.weight;
    currentWeight -= child.currentWeight;
    currentMemory -= child.currentMemory();
    memory -= child.memory;
  }

  @Override
  IndexBranch editable(Object editor) {
    return owner == editor ? this : new IndexBranch(editor, this);
  }

  @Override
  IndexBranch slice(Object editor, int from, int to) {
    IndexBranch slice = new IndexBranch(editor);
    for (int i = from; i < to; i++) {
      slice.insert(slice.size, separators[i], child(i));
    }
    return slice;
  }

  @Override
  IndexBranch join(Object editor, byte[] separator, IndexNode next) {
    IndexBranch joined = new IndexBranch(editor, this);
    IndexBranch other = (IndexBranch) next;
    for (int i = 0; i < other.size; i++) {
      joined.insert(joined.size, i == 0 ? separator : other.separators[i], other.child(i));
    }
    return joined;
  }

  @Override
  boolean canJoin(IndexNode next) {
    return size + next.size <= SLOTS;
  }

  @Override
  int capacity() {
    return SLOTS;
  }

  @Override
  boolean isFull() {
    return size == SLOTS;
  }

  @Override
  boolean isBehind(byte[] key) {
    return slot(key) == size - 1;
  }

  @Override
  byte[] separatorAfter(IndexNode previous) {
    return separators[0];
  }
}
