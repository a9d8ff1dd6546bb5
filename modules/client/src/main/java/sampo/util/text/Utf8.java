package sampo.util.text;

import com.google.protobuf.ByteString;

/// Bytes that may be text in UTF-8.
public final class Utf8 {

  private static final int MAX_CONTINUATION_BYTES = 3;

  private Utf8() {}

  /// The first `maxBytes` bytes, or up to three fewer, so that no character is cut in two.
  public static ByteString head(ByteString bytes, int maxBytes) {
    if (bytes.size() <= maxBytes) {
      return bytes;
    }
    int end = maxBytes;
    while (end > Math.max(0, maxBytes - MAX_CONTINUATION_BYTES)
        && (bytes.byteAt(end) & 0xc0) == 0x80) {
      end--;
    }
    return bytes.substring(0, end);
  }
}
