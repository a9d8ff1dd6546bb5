package sampo.cli.text;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;

/// Converts between any bytes and a string without loss, because picocli parses strings, and keys
/// and values are bytes.
///
/// UTF-8 is decoded as usual. Each other byte becomes one unpaired low surrogate, `U+DC00` plus the
/// byte, which UTF-8 cannot encode. Python's `surrogateescape` does the same (PEP 383).
public final class RawText {

  private static final int ESCAPE = 0xDC00;

  private RawText() {}

  public static String of(ByteString bytes) {
    if (bytes.isValidUtf8()) {
      return bytes.toStringUtf8();
    }
    ByteBuffer in = bytes.asReadOnlyByteBuffer();
    var out = CharBuffer.allocate(bytes.size());
    var decoder = UTF_8.newDecoder();
    while (decoder.decode(in, out, true).isError()) {
      out.put(escape(in.get()));
    }
    return out.flip().toString();
  }

  /// The bytes that [#of] has decoded.
  public static ByteString bytes(String text) {
    if (isUtf8(text)) {
      return ByteString.copyFromUtf8(text);
    }
    var out = new ByteArrayOutputStream(text.length());
    text.codePoints()
        .forEach(each -> {
          if (isEscape(each)) {
            out.write(each - ESCAPE);
          } else {
            out.writeBytes(Character.toString(each).getBytes(UTF_8));
          }
        });
    return ByteString.copyFrom(out.toByteArray());
  }

  /// Whether the bytes of a string were valid UTF-8.
  public static boolean isUtf8(String text) {
    return text.codePoints().noneMatch(RawText::isEscape);
  }

  /// Whether a code point stands for a byte that is not part of a UTF-8 character.
  public static boolean isEscape(int codePoint) {
    return codePoint >= ESCAPE && codePoint <= ESCAPE + 0xff;
  }

  private static char escape(byte invalid) {
    return (char) (ESCAPE + (invalid & 0xff));
  }
}
