package sampo.state.mvcc.index;

import org.jspecify.annotations.Nullable;

/// The key at which a scan stands, with its revision. One request may visit millions of keys and
/// need few of them, so a scan reuses one cursor, and objects are created only on demand.
public final class KeyCursor {

  private static final byte[] NO_KEY = {};

  private @Nullable IndexLeaf leaf;
  private int slot;

  /// The key of a cursor that has no leaf.
  private byte[] key = NO_KEY;

  int sub;
  long main;
  long create;
  long version;
  long lease;
  int bytes;

  /// A cursor at a key that was found without a scan.
  public static KeyCursor of(byte[] key, KeyRevision keyRevision) {
    var cursor = new KeyCursor();
    cursor.key = key;
    cursor.set(keyRevision);
    return cursor;
  }

  void moveTo(IndexLeaf leaf, int slot) {
    this.leaf = leaf;
    this.slot = slot;
  }

  void set(KeyRevision keyRevision) {
    sub = keyRevision.sub();
    main = keyRevision.main();
    create = keyRevision.create();
    version = keyRevision.version();
    lease = keyRevision.lease();
    bytes = keyRevision.bytes();
  }

  /// Moves this cursor to the key of another one. It is valid while no edit modifies the index.
  public void copy(KeyCursor other) {
    leaf = other.leaf;
    slot = other.slot;
    key = other.key;
    sub = other.sub;
    main = other.main;
    create = other.create;
    version = other.version;
    lease = other.lease;
    bytes = other.bytes;
  }

  /// The leaf of a scan's cursor. Its slots stay valid while no edit modifies the index.
  public IndexLeaf leaf() {
    if (leaf == null) {
      throw new IllegalStateException("not the cursor of a scan");
    }
    return leaf;
  }

  public int slot() {
    return slot;
  }

  /// The key, which the caller may keep.
  public byte[] key() {
    return leaf == null ? key : leaf.key(slot);
  }

  public int keyLength() {
    return leaf == null ? key.length : PackedKeys.keyLength(leaf.packedKeys(), slot);
  }

  public KeyRevision keyRevision() {
    return new KeyRevision(sub, main, create, version, lease, bytes);
  }

  // -- as in KeyRevision

  public long main() {
    return main;
  }

  public long create() {
    return create;
  }

  public long version() {
    return version;
  }

  public long lease() {
    return lease;
  }

  public int bytes() {
    return bytes;
  }
}
