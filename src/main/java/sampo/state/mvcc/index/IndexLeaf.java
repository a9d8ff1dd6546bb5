package sampo.state.mvcc.index;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A leaf of the tree, with keys and their histories.
///
/// Most keys have no object of their own: their bytes are in one array and their revisions in
/// another. That takes a third of the memory, and the garbage collector visits leaves instead of
/// keys. A change replaces these arrays, so copies of a leaf share them.
public final class IndexLeaf extends IndexNode {

  /// The maximum number of keys: small, because a new key copies the arrays.
  static final int SLOTS = 32;

  /// A leaf whose keys have more bytes is full, which bounds what a change copies. It may still
  /// have four keys, which outweigh a separator as long as one of them.
  private static final int MAX_KEY_BYTES = 32 << 10;

  /// This object, and the headers and the padding of its two arrays.
  private static final int OBJECT_BYTES = 112;

  private static final int LONG_HISTORIES_BYTES = 16 + SLOTS * Integer.BYTES;

  /// See [PackedKeys].
  private byte[] keys = PackedKeys.EMPTY;

  /// The [ShortHistory] of each key, as [PackedBytes]; empty for a key with a long one.
  private byte[] shortHistories = PackedBytes.EMPTY;

  /// The other histories, by slot; null if there are none.
  private @Nullable LongHistory @Nullable [] longHistories;

  IndexLeaf(Object owner) {
    super(owner);
    memory = arrayBytes();
  }

  /// @param keys sorted [PackedKeys]
  /// @param histories those of the keys without a short history, in key order
  IndexLeaf(Object owner, byte[] keys, byte[] shortHistories, List<LongHistory> histories) {
    super(owner);
    this.keys = keys;
    this.shortHistories = shortHistories;
    this.size = PackedKeys.size(keys);
    var next = histories.iterator();
    for (int i = 0; i < size; i++) {
      if (PackedBytes.length(shortHistories, i) == 0) {
        setLong(i, next.next());
      }
      count(history(i), 1);
    }
    memory += arrayBytes();
  }

  private IndexLeaf(Object owner, IndexLeaf other) {
    super(owner, other);
    this.keys = other.keys;
    this.shortHistories = other.shortHistories;
    this.longHistories = other.longHistories == null ? null : other.longHistories.clone();
  }

  /// A copy of the key in a slot.
  public byte[] key(int slot) {
    return PackedKeys.get(keys, slot);
  }

  /// The history of the key in a slot.
  public KeyHistory history(int slot) {
    KeyHistory history = longHistory(slot);
    return history != null
        ? history
        : ShortHistory.decode(
            shortHistories,
            PackedBytes.start(shortHistories, slot),
            PackedBytes.start(shortHistories, slot + 1));
  }

  @Nullable LongHistory longHistory(int slot) {
    return longHistories == null ? null : longHistories[slot];
  }

  byte[] packedKeys() {
    return keys;
  }

  byte[] shortHistories() {
    return shortHistories;
  }

  /// The first slot whose key is at or above `key`.
  private int slot(byte[] key) {
    int found = PackedKeys.search(keys, key);
    return found < 0 ? ~found : found;
  }

  private int first(byte @Nullable [] from) {
    return from == null ? 0 : slot(from);
  }

  private int end(byte @Nullable [] to) {
    return to == null ? size : slot(to);
  }

  @Override
  public @Nullable KeyHistory get(byte[] key) {
    int slot = PackedKeys.search(keys, key);
    return slot < 0 ? null : history(slot);
  }

  @Override
  public long count(byte @Nullable [] from, byte @Nullable [] to, long revision) {
    int first = first(from);
    int end = end(to);
    if (isUnchangedSince(revision) && (live == size || end - first == size)) {
      return Math.clamp(end - first, 0, live);
    }
    var reader = ShortHistory.reader();
    var cursor = new KeyCursor();
    long count = 0;
    for (int i = first; i < end; i++) {
      count += load(i, revision, reader, cursor) ? 1 : 0;
    }
    return count;
  }

  /// Moves a cursor to a slot, and returns whether its key existed at a store revision.
  private boolean load(int slot, long revision, ShortHistory reader, KeyCursor cursor) {
    cursor.moveTo(this, slot);
    LongHistory history = longHistory(slot);
    if (history == null) {
      int from = PackedBytes.start(shortHistories, slot);
      int to = PackedBytes.start(shortHistories, slot + 1);
      return reader.load(shortHistories, from, to, revision, cursor);
    }
    KeyRevision found = history.at(revision);
    if (found != null) {
      cursor.set(found);
    }
    return found != null;
  }

  @Override
  public long bytes(byte @Nullable [] from, byte @Nullable [] to) {
    if (from == null && to == null) {
      return weight;
    }
    long bytes = 0;
    int end = end(to);
    for (int i = first(from); i < end; i++) {
      bytes += history(i).weight();
    }
    return bytes;
  }

  @Override
  public long currentBytes(byte @Nullable [] from, byte @Nullable [] to) {
    if (from == null && to == null) {
      return currentWeight;
    }
    long bytes = 0;
    int end = end(to);
    for (int i = first(from); i < end; i++) {
      bytes += currentBytesAt(i);
    }
    return bytes;
  }

  private int currentBytesAt(int slot) {
    KeyRevision current = history(slot).newest();
    return current == null ? 0 : current.bytes();
  }

  @Override
  public long currentMemory() {
    long packed = (long) OBJECT_BYTES + keys.length + shortHistories.length;
    return live == 0 ? 0 : packed * live / size + (long) live * DELETION_BYTES;
  }

  @Override
  public byte[] keyAtByte(long offset) {
    int slot = 0;
    for (long end = currentBytesAt(0); end <= offset; end += currentBytesAt(slot)) {
      slot++;
    }
    return key(slot);
  }

  @Override
  public byte[] keyAtMemory(long offset) {
    return key((int) (offset * size / currentMemory()));
  }

  @Override
  public boolean scan(
      byte @Nullable [] from,
      byte @Nullable [] to,
      long revision,
      boolean descending,
      CursorVisitor visitor) {
    int first = first(from);
    int end = end(to);
    var reader = ShortHistory.reader();
    var cursor = new KeyCursor();
    for (int i = first; i < end; i++) {
      int slot = descending ? end - 1 - (i - first) : i;
      if (load(slot, revision, reader, cursor) && !visitor.visit(cursor)) {
        return false;
      }
    }
    return true;
  }

  @Override
  public boolean ascendCompactable(byte @Nullable [] from, HistoryVisitor visitor) {
    for (int i = first(from); i < size; i++) {
      if (!visitor.visit(key(i), history(i))) {
        return false;
      }
    }
    return true;
  }

  @Override
  IndexLeaf put(Object editor, byte[] key, KeyHistory history) {
    IndexLeaf leaf = editable(editor);
    leaf.set(key, history);
    return leaf;
  }

  private void set(byte[] key, KeyHistory history) {
    memory -= arrayBytes();
    int slot = PackedKeys.search(keys, key);
    if (slot < 0) {
      slot = ~slot;
      keys = PackedKeys.insert(keys, slot, key);
      replaceShort(slot, slot, history);
      if (longHistories != null) {
        System.arraycopy(longHistories, slot, longHistories, slot + 1, size - slot);
      }
      size++;
    } else {
      KeyHistory before = history(slot);
      count(before, -1);
      if (!(before instanceof LongHistory && history instanceof LongHistory)) {
        replaceShort(slot, slot + 1, history);
      }
    }
    setLong(slot, history instanceof LongHistory packed ? packed : null);
    count(history, 1);
    memory += arrayBytes();
  }

  private void replaceShort(int from, int to, KeyHistory history) {
    shortHistories =
        PackedBytes.replace(shortHistories, from, to, List.of(ShortHistory.encode(history)));
  }

  private void setLong(int slot, @Nullable LongHistory history) {
    if (history != null) {
      longHistories = longHistories == null ? new LongHistory[SLOTS] : longHistories;
      longHistories[slot] = history;
    } else if (longHistories != null) {
      longHistories[slot] = null;
      for (LongHistory other : longHistories) {
        if (other != null) {
          return;
        }
      }
      longHistories = null;
    }
  }

  @Override
  IndexLeaf remove(Object editor, byte[] key) {
    IndexLeaf leaf = editable(editor);
    leaf.delete(PackedKeys.search(keys, key));
    return leaf;
  }

  private void delete(int slot) {
    memory -= arrayBytes();
    count(history(slot), -1);
    keys = PackedKeys.remove(keys, slot);
    shortHistories = PackedBytes.replace(shortHistories, slot, slot + 1, List.of());
    size--;
    if (longHistories != null) {
      System.arraycopy(longHistories, slot + 1, longHistories, slot, size - slot);
    }
    setLong(size, null);
    memory += arrayBytes();
  }

  private long arrayBytes() {
    return (long) OBJECT_BYTES
        + keys.length
        + shortHistories.length
        + (longHistories == null ? 0 : LONG_HISTORIES_BYTES);
  }

  /// Adds a history to the sums (`sign` is 1), or takes it out of them (-1).
  private void count(KeyHistory history, int sign) {
    KeyRevision current = history.newest();
    if (current != null) {
      live += sign;
      currentWeight += (long) sign * current.bytes();
      memory += (long) sign * DELETION_BYTES;
    }
    if (history instanceof LongHistory packed) {
      memory += sign * packed.memory();
    }
    revisions += (long) sign * history.size();
    weight += sign * history.weight();
    newest = Math.max(newest, history.newestMain());
  }

  @Override
  IndexLeaf editable(Object editor) {
    return owner == editor ? this : new IndexLeaf(editor, this);
  }

  @Override
  IndexLeaf slice(Object editor, int from, int to) {
    var slots = new Slots();
    slots.add(this, from, to);
    return slots.toLeaf(editor);
  }

  @Override
  IndexLeaf join(Object editor, byte[] separator, IndexNode next) {
    var slots = new Slots();
    slots.add(this, 0, size);
    slots.add((IndexLeaf) next, 0, next.size);
    return slots.toLeaf(editor);
  }

  /// The slots of a new leaf, whose keys get a prefix of their own.
  private static final class Slots {
    private final List<byte[]> keys = new ArrayList<>();
    private final List<byte[]> shortHistories = new ArrayList<>();
    private final List<LongHistory> longHistories = new ArrayList<>();

    void add(IndexLeaf leaf, int from, int to) {
      for (int i = from; i < to; i++) {
        keys.add(leaf.key(i));
        shortHistories.add(PackedBytes.get(leaf.shortHistories, i));
        LongHistory history = leaf.longHistory(i);
        if (history != null) {
          longHistories.add(history);
        }
      }
    }

    IndexLeaf toLeaf(Object owner) {
      return new IndexLeaf(
          owner, PackedKeys.of(keys), PackedBytes.of(shortHistories), longHistories);
    }
  }

  @Override
  int capacity() {
    return SLOTS;
  }

  @Override
  boolean isFull() {
    return size == SLOTS || (size >= 4 && PackedKeys.unpackedBytes(keys) > MAX_KEY_BYTES);
  }

  @Override
  boolean canJoin(IndexNode next) {
    long bytes = PackedKeys.unpackedBytes(keys) + PackedKeys.unpackedBytes(((IndexLeaf) next).keys);
    return size + next.size <= SLOTS && bytes <= MAX_KEY_BYTES;
  }

  @Override
  boolean isBehind(byte[] key) {
    return slot(key) == size;
  }

  /// The shortest one, so that long keys are not stored twice.
  @Override
  byte[] separatorAfter(IndexNode previous) {
    byte[] key = key(0);
    byte[] below = ((IndexLeaf) previous).key(previous.size - 1);
    return Arrays.copyOf(key, Arrays.mismatch(below, key) + 1);
  }
}
