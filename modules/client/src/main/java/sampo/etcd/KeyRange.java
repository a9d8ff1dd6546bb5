package sampo.etcd;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/// The keys that a request selects by its fields `key` and `range_end`. This is the only place in
/// the member that interprets these two fields (`api/etcdserverpb/rpc.proto`, RangeRequest).
///
/// Keys are ordered as unsigned bytes.
public sealed interface KeyRange permits KeyRange.OneKey, KeyRange.Span {

  /// One zero byte. As `range_end` it means that the range has no end. As `key` it is the smallest
  /// key that can exist, so that a request with both selects every key.
  ByteString ZERO_BYTE = ByteString.copyFrom(new byte[1]);

  /// A single key: the request has no `range_end`.
  record OneKey(ByteString key) implements KeyRange {}

  /// All keys at or after `from` and before `to`.
  ///
  /// @param to null if the range has no end
  record Span(ByteString from, @Nullable ByteString to) implements KeyRange {

    public boolean contains(ByteString key) {
      return !isLess(key, from) && (to == null || isLess(key, to));
    }

    /// A copy of `from`.
    public byte[] fromBytes() {
      return from.toByteArray();
    }

    /// A copy of `to`; null if the range has no end.
    public byte @Nullable [] toBytes() {
      return to == null ? null : to.toByteArray();
    }
  }

  /// Interprets the two fields of any request but a watch.
  static KeyRange of(ByteString key, ByteString rangeEnd) {
    if (rangeEnd.isEmpty()) {
      return new OneKey(key);
    }
    return new Span(key, rangeEnd.equals(ZERO_BYTE) ? null : rangeEnd);
  }

  /// Interprets the two fields of a request to create a watcher. As in etcd, an empty `key` stands
  /// for the smallest key here; all other requests refuse it.
  static KeyRange ofWatch(ByteString key, ByteString rangeEnd) {
    return of(key.isEmpty() ? ZERO_BYTE : key, rangeEnd);
  }

  /// The `range_end` of a request for all keys that begin with `prefix`.
  static ByteString endOfPrefix(ByteString prefix) {
    int last = prefix.size() - 1;
    while (last >= 0 && prefix.byteAt(last) == (byte) 0xff) {
      last--;
    }
    return last < 0
        ? ZERO_BYTE
        : prefix
            .substring(0, last)
            .concat(ByteString.copyFrom(new byte[] {(byte) (prefix.byteAt(last) + 1)}));
  }

  /// The `range_end` of a request for these keys.
  default ByteString rangeEnd() {
    if (this instanceof Span span) {
      return span.to == null ? ZERO_BYTE : span.to;
    }
    return ByteString.EMPTY;
  }

  /// Whether the range contains no key, because it ends at or before its begin.
  default boolean isEmpty() {
    return this instanceof Span span && span.to != null && !isLess(span.from, span.to);
  }

  /// The same keys as an interval: a single key is the interval that ends at the next possible key.
  default Span toSpan() {
    return this instanceof OneKey one ? new Span(one.key, one.key.concat(ZERO_BYTE)) : (Span) this;
  }

  /// Whether `left` comes before `right` in the order of keys.
  static boolean isLess(ByteString left, ByteString right) {
    return ByteString.unsignedLexicographicalComparator().compare(left, right) < 0;
  }
}
