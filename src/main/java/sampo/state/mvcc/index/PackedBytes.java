package sampo.state.mvcc.index;

import java.util.Arrays;
import java.util.List;

/// A list of byte strings in one array, which saves the header and the reference of an array for
/// each. A list is never modified.
///
/// The array begins with the offset of each string and that of the end, in four bytes each. The
/// strings follow.
final class PackedBytes {

  static final byte[] EMPTY = {0, 0, 0, Integer.BYTES};

  private PackedBytes() {}

  static byte[] of(List<byte[]> strings) {
    return replace(EMPTY, 0, 0, strings);
  }

  static int size(byte[] list) {
    return start(list, 0) / Integer.BYTES - 1;
  }

  /// The offset at which string `i` begins, and the one before it ends.
  static int start(byte[] list, int i) {
    int at = i * Integer.BYTES;
    return list[at] << 24
        | (list[at + 1] & 0xff) << 16
        | (list[at + 2] & 0xff) << 8
        | (list[at + 3] & 0xff);
  }

  private static void setStart(byte[] list, int i, int start) {
    int at = i * Integer.BYTES;
    list[at] = (byte) (start >>> 24);
    list[at + 1] = (byte) (start >>> 16);
    list[at + 2] = (byte) (start >>> 8);
    list[at + 3] = (byte) start;
  }

  static int length(byte[] list, int i) {
    return start(list, i + 1) - start(list, i);
  }

  static byte[] get(byte[] list, int i) {
    return Arrays.copyOfRange(list, start(list, i), start(list, i + 1));
  }

  /// A copy of a list in which `added` replace the strings from `from` on and before `to`.
  static byte[] replace(byte[] list, int from, int to, List<byte[]> added) {
    int size = size(list);
    int first = start(list, 0);
    int cut = start(list, from);
    int rest = start(list, to);
    int moreSlots = added.size() - (to - from);
    int shiftBefore = moreSlots * Integer.BYTES;
    int shiftAfter = shiftBefore - (rest - cut);
    for (int i = 0; i < added.size(); i++) {
      shiftAfter += added.get(i).length;
    }
    byte[] copy = new byte[list.length + shiftAfter];
    for (int i = 0; i < from; i++) {
      setStart(copy, i, start(list, i) + shiftBefore);
    }
    System.arraycopy(list, first, copy, first + shiftBefore, cut - first);
    int at = cut + shiftBefore;
    for (int i = 0; i < added.size(); i++) {
      byte[] string = added.get(i);
      setStart(copy, from + i, at);
      System.arraycopy(string, 0, copy, at, string.length);
      at += string.length;
    }
    for (int i = to; i <= size; i++) {
      setStart(copy, i + moreSlots, start(list, i) + shiftAfter);
    }
    System.arraycopy(list, rest, copy, at, list.length - rest);
    return copy;
  }
}
