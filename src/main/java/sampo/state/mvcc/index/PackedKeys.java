package sampo.state.mvcc.index;

import static sampo.state.mvcc.index.PackedBytes.length;
import static sampo.state.mvcc.index.PackedBytes.start;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// A list of keys in one array that has their common prefix only once. Adjacent keys of Kubernetes
/// share most of their bytes. A list is never modified.
///
/// The array is a [PackedBytes] of the prefix and of the suffix of each key.
public final class PackedKeys {

  static final byte[] EMPTY = PackedBytes.of(List.of(new byte[0]));

  private PackedKeys() {}

  public static byte[] of(List<byte[]> keys) {
    if (keys.isEmpty()) {
      return EMPTY;
    }
    byte[] first = keys.getFirst();
    int shared = first.length;
    for (byte[] key : keys) {
      int differs = Arrays.mismatch(first, 0, shared, key, 0, Math.min(shared, key.length));
      shared = differs < 0 ? shared : differs;
    }
    List<byte[]> strings = new ArrayList<>(keys.size() + 1);
    strings.add(Arrays.copyOf(first, shared));
    for (byte[] key : keys) {
      strings.add(Arrays.copyOfRange(key, shared, key.length));
    }
    return PackedBytes.of(strings);
  }

  static int size(byte[] keys) {
    return PackedBytes.size(keys) - 1;
  }

  static int keyLength(byte[] keys, int i) {
    return length(keys, 0) + length(keys, i + 1);
  }

  /// A copy of key `i`.
  public static byte[] get(byte[] keys, int i) {
    int shared = length(keys, 0);
    byte[] key = new byte[shared + length(keys, i + 1)];
    System.arraycopy(keys, start(keys, 0), key, 0, shared);
    System.arraycopy(keys, start(keys, i + 1), key, shared, key.length - shared);
    return key;
  }

  /// Copies of all keys, in a list that may be modified.
  static List<byte[]> all(byte[] keys) {
    List<byte[]> all = new ArrayList<>();
    for (int i = 0; i < size(keys); i++) {
      all.add(get(keys, i));
    }
    return all;
  }

  /// The bytes of all keys, each with the prefix.
  static long unpackedBytes(byte[] keys) {
    return (long) size(keys) * length(keys, 0) + keys.length - start(keys, 1);
  }

  /// Finds a key in a sorted list, with a result like that of `Arrays.binarySearch`.
  static int search(byte[] keys, byte[] key) {
    int high = size(keys);
    int order = compareToPrefix(keys, key);
    if (order != 0) {
      return order < 0 ? ~0 : ~high;
    }
    int shared = length(keys, 0);
    int low = 0;
    while (low < high) {
      int middle = (low + high) >>> 1;
      order =
          Arrays.compareUnsigned(
              key, shared, key.length, keys, start(keys, middle + 1), start(keys, middle + 2));
      if (order == 0) {
        return middle;
      } else if (order > 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return ~low;
  }

  /// 0 if `key` has the prefix; otherwise its order relative to all keys that have it.
  private static int compareToPrefix(byte[] keys, byte[] key) {
    int from = start(keys, 0);
    int to = start(keys, 1);
    return Arrays.compareUnsigned(key, 0, Math.min(key.length, to - from), keys, from, to);
  }

  static byte[] insert(byte[] keys, int i, byte[] key) {
    if (size(keys) > 0 && compareToPrefix(keys, key) == 0) {
      byte[] suffix = Arrays.copyOfRange(key, length(keys, 0), key.length);
      return PackedBytes.replace(keys, i + 1, i + 1, List.of(suffix));
    }
    List<byte[]> all = all(keys);
    all.add(i, key);
    return of(all);
  }

  static byte[] remove(byte[] keys, int i) {
    return size(keys) == 1 ? EMPTY : PackedBytes.replace(keys, i + 1, i + 2, List.of());
  }
}
