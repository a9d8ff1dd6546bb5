package sampo.etcd;

import com.google.common.math.IntMath;
import com.google.protobuf.ByteString;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.util.Arrays;
import java.util.List;

/// Chooses the end of the range of each page of a scan.
///
/// To count the keys of a range, etcd walks all of them in its index, whatever the limit is, and
/// writes wait meanwhile. Pages that all extend to the last key would take quadratic time. So a
/// range covers only the next two prefixes of some length. A full page shows the length at which a
/// prefix has about a page of keys, and a short page shortens it.
final class PageBounds {

  /// A range of so many pages, or so many keys, is not worth dividing.
  private static final int FEW_PAGES = 3;

  private static final int FEW_KEYS = 500;

  /// After so many empty pages in a row, each one halves the prefix: keys can be very long.
  private static final int MAX_EMPTY_PAGES = 128;

  private final ByteString end;
  private int prefixBits;
  private int emptyPages;

  /// An estimate of the keys from here to [#end].
  private long remaining;

  /// @param end the end of the scan, as `range_end`
  PageBounds(ByteString end) {
    this.end = end;
  }

  ByteString end() {
    return end;
  }

  /// The `range_end` of the page that starts at a key.
  ByteString endOfPage(ByteString from, long limit) {
    if (prefixBits == 0 || remaining <= Math.max(FEW_KEYS, FEW_PAGES * limit)) {
      return end;
    }
    int bytes = IntMath.divide(prefixBits, 8, RoundingMode.CEILING);
    int unused = 8 * bytes - prefixBits;
    var prefix = new BigInteger(1, Arrays.copyOf(from.toByteArray(), bytes)).shiftRight(unused);
    var next = prefix.add(BigInteger.TWO).shiftLeft(unused);
    if (next.bitLength() > 8 * bytes) {
      return end;
    }
    // The additional bit keeps the leading zero bytes.
    var bound = ByteString.copyFrom(next.setBit(8 * bytes).toByteArray()).substring(1);
    return end.equals(KeyRange.ZERO_BYTE) || KeyRange.isLess(bound, end) ? bound : end;
  }

  /// Learns from a page.
  ///
  /// @param count the number of all keys in its range
  void update(
      ByteString from, ByteString endOfPage, long limit, List<ByteString> keys, long count) {
    remaining = (endOfPage.equals(end) ? count : remaining) - keys.size();
    emptyPages = keys.isEmpty() ? emptyPages + 1 : 0;
    if (keys.isEmpty()) {
      // Whole bytes, because text uses few of the values of a byte, which lie close together.
      int bytes = Math.max(0, prefixBits - 1) / 8;
      prefixBits = 8 * (emptyPages > MAX_EMPTY_PAGES ? bytes / 2 : bytes);
    } else if (count <= keys.size()) {
      prefixBits = Math.max(0, prefixBits - (2 * count < limit ? 1 : 0));
    } else if (keys.size() < 3) {
      prefixBits = commonBits(from, keys.get(keys.size() - 1));
    } else {
      // One half of the page may cross into a distant prefix.
      var middle = keys.get(keys.size() / 2);
      prefixBits =
          Math.max(commonBits(keys.get(0), middle), commonBits(middle, keys.get(keys.size() - 1)));
    }
  }

  private static int commonBits(ByteString one, ByteString other) {
    int length = Math.min(one.size(), other.size());
    for (int i = 0; i < length; i++) {
      int difference = (one.byteAt(i) ^ other.byteAt(i)) & 0xff;
      if (difference != 0) {
        return 8 * i + Integer.numberOfLeadingZeros(difference) - 24;
      }
    }
    return 8 * length;
  }
}
