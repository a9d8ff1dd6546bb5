package sampo.backup.file;

import com.google.protobuf.ByteString;

/// Counts the keys that exist after a sequence of puts and deletions. Of each key it has a hash of
/// 64 bits. Above [#MAX_KEYS] it gives up; then each of several counters counts a part of the keys.
final class LiveKeys {

  /// The hashes of this many keys take 32 MiB.
  static final int MAX_KEYS = 3 << 20;

  private static final int FIRST_SLOTS = 1 << 10;

  private final int part;
  private final int parts;

  /// A hash table with linear probing. The lowest bit of a slot says whether the key exists; 0 is
  /// an empty slot.
  private long[] slots = new long[FIRST_SLOTS];

  private int used;
  private int live;

  /// @param part the part of the keys that is counted, from 0
  LiveKeys(int part, int parts) {
    this.part = part;
    this.parts = parts;
  }

  private static long hash(ByteString key) {
    long hash = 0xCBF29CE484222325L;
    for (int i = 0; i < key.size(); i++) {
      hash = (hash ^ key.byteAt(i)) * 0x100000001B3L;
    }
    hash = (hash ^ (hash >>> 32)) * 0x9E3779B97F4A7C15L;
    hash = (hash ^ (hash >>> 29)) & ~1L;
    return hash == 0 ? 2 : hash;
  }

  /// Notes that a key exists, or does not exist any more.
  void set(ByteString key, boolean exists) {
    long hash = hash(key);
    if (isFull() || Long.remainderUnsigned(hash >>> 1, parts) != part) {
      return;
    }
    int slot = slot(slots, hash);
    if (slots[slot] == 0) {
      used++;
    }
    live += (exists ? 1 : 0) - (int) (slots[slot] & 1);
    slots[slot] = hash | (exists ? 1 : 0);
    if (used > slots.length / 4 * 3 && !isFull()) {
      grow();
    }
  }

  private static int slot(long[] slots, long hash) {
    int slot = (int) (hash >>> 20) & (slots.length - 1);
    while (slots[slot] != 0 && (slots[slot] & ~1L) != hash) {
      slot = (slot + 1) & (slots.length - 1);
    }
    return slot;
  }

  private void grow() {
    long[] larger = new long[2 * slots.length];
    for (long each : slots) {
      if (each != 0) {
        larger[slot(larger, each & ~1L)] = each;
      }
    }
    slots = larger;
  }

  /// Whether there were too many keys to count.
  boolean isFull() {
    return used >= MAX_KEYS;
  }

  long count() {
    return live;
  }
}
