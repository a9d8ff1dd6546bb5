package sampo.util.text;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PushbackInputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/// Decodes text as editors and shells save it: as UTF-8, with or without a byte order mark, or as
/// UTF-16 of either byte order, which is what Windows PowerShell writes.
public final class TextDecoder {

  private static final char BYTE_ORDER_MARK = '\uFEFF';

  /// The bytes that tell the encoding.
  private static final int MARK_BYTES = 4;

  private static final Pattern BLANKS = Pattern.compile("(?m)^[ \\t]+|[ \\t]+$");
  private static final Pattern LINE_BREAK = Pattern.compile("\r\n|\r|\n");

  /// The text has another encoding. The message names the line and the remedy.
  public static final class WrongEncoding extends CharacterCodingException {

    private static final long serialVersionUID = 1;

    private final String message;

    private WrongEncoding(String message) {
      this.message = message;
    }

    @Override
    public String getMessage() {
      return message;
    }
  }

  private TextDecoder() {}

  /// @return the text without its byte order mark
  /// @throws WrongEncoding if it is neither UTF-8 nor UTF-16
  public static String decode(byte[] bytes) throws WrongEncoding {
    var encoding = encoding(bytes);
    var decoder = encoding.newDecoder();
    var in = ByteBuffer.wrap(bytes);
    var out = CharBuffer.allocate(bytes.length + 1);
    CoderResult end = decoder.decode(in, out, true);
    out.flip();
    if (end.isError()) {
      long line = 1 + lineBreaks(out);
      throw new WrongEncoding(
          encoding.equals(StandardCharsets.UTF_8)
              ? "line %d is not in UTF-8 (byte 0x%02X): save the file as UTF-8"
                  .formatted(line, in.get(in.position()))
              : "line %d is cut off in the middle of a character of %s: save the file as UTF-8"
                  .formatted(line, encoding));
    }
    String text = out.toString();
    return !text.isEmpty() && text.charAt(0) == BYTE_ORDER_MARK ? text.substring(1) : text;
  }

  /// The text of a PEM file, without blanks at the ends of its lines. Text between the blocks of a
  /// PEM file may have any encoding.
  public static String ofPem(byte[] bytes) {
    String text;
    try {
      text = decode(bytes);
    } catch (WrongEncoding comments) {
      text = new String(bytes, StandardCharsets.ISO_8859_1);
    }
    return BLANKS.matcher(text).replaceAll("");
  }

  /// Reads lines as they are typed or as a file has them.
  ///
  /// @throws IOException if the first bytes cannot be read
  public static BufferedReader lines(InputStream in) throws IOException {
    var start = new PushbackInputStream(in, MARK_BYTES);
    byte[] first = new byte[MARK_BYTES];
    int count = 0;
    // A line that is typed is complete before the next one begins.
    while (count < MARK_BYTES) {
      int next = start.read();
      if (next < 0) {
        break;
      }
      first[count++] = (byte) next;
      if (next == '\n') {
        break;
      }
    }
    start.unread(first, 0, count);
    byte[] begin = Arrays.copyOf(first, count);
    var lines = new BufferedReader(new InputStreamReader(start, encoding(begin)));
    lines.mark(1);
    if (count > 0 && lines.read() != BYTE_ORDER_MARK) {
      lines.reset();
    }
    return lines;
  }

  /// Text in UTF-16 has a byte order mark, or begins with ASCII characters, one byte of which is
  /// zero.
  private static Charset encoding(byte[] bytes) {
    if (bytes.length < 2) {
      return StandardCharsets.UTF_8;
    }
    int mark = (bytes[0] & 0xFF) << 8 | (bytes[1] & 0xFF);
    if (mark == 0xFEFF || hasZeros(bytes, 0)) {
      return StandardCharsets.UTF_16BE;
    }
    return mark == 0xFFFE || hasZeros(bytes, 1)
        ? StandardCharsets.UTF_16LE
        : StandardCharsets.UTF_8;
  }

  /// Whether every second byte of the first ones is zero, and no other one.
  private static boolean hasZeros(byte[] bytes, int from) {
    return IntStream.range(0, Math.min(bytes.length & ~1, 8))
        .allMatch(i -> (bytes[i] == 0) == (i % 2 == from));
  }

  private static long lineBreaks(CharSequence text) {
    return LINE_BREAK.matcher(text).results().count();
  }
}
