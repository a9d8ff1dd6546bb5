package sampo.cli.text;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/// Reads the words and the Go string literals of a line that etcdctl takes on standard input. It
/// uses no recursion, so a line can have any length.
///
/// Lines and results are [RawText]. All methods throw [IllegalArgumentException] for malformed
/// text.
public final class LineScanner {

  private static final String BLANKS = " \t\n\f\r";
  private static final String ESCAPED = "abfnrtv\\\"";
  private static final String UNESCAPED = "\u0007\b\f\n\r\t\u000b\\\"";

  private static final String OPEN_QUOTE = "it has a quote without its end";

  private final String line;
  private int at;

  public LineScanner(String line) {
    this.line = line;
  }

  /// Splits a line as etcdctl does: a word is a Go string in double quotes, any text in single
  /// quotes, or the text up to the next blank.
  public static List<String> words(String line) {
    var scanner = new LineScanner(line);
    var words = new ArrayList<String>();
    while (!scanner.isAtEnd()) {
      words.add(
          switch (line.charAt(scanner.at)) {
            case '"' -> scanner.interpreted();
            case '\'' -> scanner.verbatim('\'');
            default -> scanner.upTo(BLANKS);
          });
    }
    return words;
  }

  /// Skips blanks, and returns whether nothing follows them.
  public boolean isAtEnd() {
    while (at < line.length() && BLANKS.indexOf(line.charAt(at)) >= 0) {
      at++;
    }
    return at == line.length();
  }

  /// Reads up to one of some characters, or to the end.
  public String upTo(String delimiters) {
    int begin = at;
    while (at < line.length() && delimiters.indexOf(line.charAt(at)) < 0) {
      at++;
    }
    return line.substring(begin, at);
  }

  /// Returns the text that has not been read, without reading it.
  public String remainder() {
    return line.substring(at);
  }

  public void expect(char next) {
    if (at == line.length() || line.charAt(at) != next) {
      long quotes = line.replaceAll("\\\\.", "").chars().filter(c -> c == '"').count();
      throw new IllegalArgumentException(
          quotes % 2 == 1 ? OPEN_QUOTE : "expected " + next + " at column " + (at + 1));
    }
    at++;
  }

  /// Reads a Go string in double quotes or in back quotes.
  public String string() {
    return !isAtEnd() && line.charAt(at) == '`' ? verbatim('`') : interpreted();
  }

  private String verbatim(char quote) {
    expect(quote);
    String text = upTo(String.valueOf(quote));
    requireMore();
    at++;
    return text;
  }

  private String interpreted() {
    expect('"');
    var bytes = new ArrayList<ByteString>();
    while (true) {
      bytes.add(RawText.bytes(upTo("\"\\")));
      requireMore();
      if (line.charAt(at++) == '"') {
        return RawText.of(ByteString.copyFrom(bytes));
      }
      requireMore();
      bytes.add(escape());
    }
  }

  /// Reads what follows a backslash (https://go.dev/ref/spec#String_literals).
  private ByteString escape() {
    int column = at;
    char kind = line.charAt(at++);
    if (ESCAPED.indexOf(kind) >= 0) {
      return oneByte(UNESCAPED.charAt(ESCAPED.indexOf(kind)));
    }
    boolean isOctal = kind >= '0' && kind <= '3';
    int digits = isOctal ? 2 : List.of(0, 2, 4, 8).get("xuU".indexOf(kind) + 1);
    String number = line.substring(at, Math.min(at + digits, line.length()));
    at += number.length();
    if (isOctal && number.matches("[0-7]{2}")) {
      return oneByte(Integer.parseInt(kind + number, 8));
    }
    if (!isOctal && digits > 0 && number.length() == digits && number.matches("\\p{XDigit}+")) {
      int value = HexFormat.fromHexDigits(number);
      if (kind == 'x') {
        return oneByte(value);
      }
      if (Character.isValidCodePoint(value) && Character.getType(value) != Character.SURROGATE) {
        return ByteString.copyFromUtf8(Character.toString(value));
      }
    }
    throw new IllegalArgumentException(
        "\\%s%s at column %d is not an escape sequence; write \\\\ for a backslash"
            .formatted(kind, number, column));
  }

  private static ByteString oneByte(int value) {
    return ByteString.copyFrom(new byte[] {(byte) value});
  }

  private void requireMore() {
    if (at == line.length()) {
      throw new IllegalArgumentException(OPEN_QUOTE);
    }
  }
}
