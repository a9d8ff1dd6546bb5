package sampo.monitoring.insight;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import sampo.etcd.KeyRange;
import sampo.util.text.Utf8;

/// The part of a key by which its load is counted: what it has in common with the keys of its kind.
///
/// | key | prefix |
/// |---|---|
/// | `/registry/pods/default/web-1` | `/registry/pods/` |
/// | `orders/7` | `orders/` |
/// | `user:17:name` | `user:` |
/// | `käyttäjä:1` | `käyttäjä:` |
/// | `key00001234` | `key` |
/// | bytes that are no text | empty, as for all keys |
public final class KeyPrefix {

  /// Longer keys are cut, because a request has to stay in memory until its answer is sent.
  private static final int MAX_KEY = 256;

  /// The segments of a path that count.
  private static final int DEPTH = 2;

  private static final String OTHER_SEPARATORS = ":.-_|#,;=";

  private KeyPrefix() {}

  /// A copy of the beginning of a key, which does not keep its request in memory.
  static ByteString copy(ByteString key) {
    return UnsafeByteOperations.unsafeWrap(Utf8.head(key, MAX_KEY).toByteArray());
  }

  /// The bytes that all keys of a request begin with, as far as its range says so.
  static ByteString common(ByteString key, ByteString rangeEnd) {
    if (rangeEnd.isEmpty()) {
      return copy(key);
    }
    if (rangeEnd.equals(KeyRange.ZERO_BYTE)) {
      return ByteString.EMPTY;
    }
    int last = rangeEnd.size() - 1;
    int length = 0;
    while (length < Math.min(key.size(), last) && key.byteAt(length) == rangeEnd.byteAt(length)) {
      length++;
    }
    // The end of the range of a prefix is the prefix with its last byte increased.
    boolean isPrefix =
        length == last
            && last < key.size()
            && (byte) (key.byteAt(last) + 1) == rangeEnd.byteAt(last);
    return copy(Utf8.head(key, isPrefix ? length + 1 : length));
  }

  /// The prefix of a key.
  public static ByteString of(ByteString key) {
    int path = afterSegments(key);
    if (path > 0) {
      return key.substring(0, path);
    }
    var word = key.substring(0, afterWord(key));
    return word.isValidUtf8() ? word : ByteString.EMPTY;
  }

  /// The position after the last `/` that counts; 0 if there is none.
  private static int afterSegments(ByteString key) {
    int end = 0;
    int segments = 0;
    for (int i = 1; i < key.size() && segments < DEPTH; i++) {
      if (key.byteAt(i) == '/') {
        end = i + 1;
        segments++;
      }
    }
    return end;
  }

  /// The position after the first separator, or that of the first digit; 0 after a control
  /// character.
  private static int afterWord(ByteString key) {
    for (int i = 0; i < key.size(); i++) {
      int next = Byte.toUnsignedInt(key.byteAt(i));
      if (next < ' ') {
        return 0;
      }
      if (i > 0 && OTHER_SEPARATORS.indexOf(next) >= 0) {
        return i + 1;
      }
      if (next >= '0' && next <= '9') {
        return i;
      }
    }
    return key.size();
  }
}
