package sampo.cli.text;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Locale;

/// Writes values as Go's package `fmt` does, because scripts compare what etcdctl prints.
public final class GoText {

  private static final int ESCAPE_FROM = 0x7f;

  private GoText() {}

  /// Bytes in double quotes, as `%q` has them.
  public static String quoted(ByteString bytes) {
    var quoted = new StringBuilder(bytes.size() + 2).append('"');
    String text = RawText.of(bytes);
    for (int at = 0; at < text.length(); ) {
      int character = text.codePointAt(at);
      append(quoted, character);
      at += Character.charCount(character);
    }
    return quoted.append('"').toString();
  }

  public static String quoted(String text) {
    return quoted(ByteString.copyFromUtf8(text));
  }

  private static void append(StringBuilder quoted, int character) {
    switch (character) {
      case '"' -> quoted.append("\\\"");
      case '\\' -> quoted.append("\\\\");
      case 0x07 -> quoted.append("\\a");
      case '\b' -> quoted.append("\\b");
      case '\f' -> quoted.append("\\f");
      case '\n' -> quoted.append("\\n");
      case '\r' -> quoted.append("\\r");
      case '\t' -> quoted.append("\\t");
      case 0x0b -> quoted.append("\\v");
      default -> {
        if (character < ' ' || character == ESCAPE_FROM || RawText.isEscape(character)) {
          quoted.append("\\x").append(HexFormat.of().toHexDigits((byte) character));
        } else if (character < ESCAPE_FROM || isPrintable(character)) {
          quoted.appendCodePoint(character);
        } else {
          quoted.append(
              String.format(Locale.ROOT, character > 0xffff ? "\\U%08x" : "\\u%04x", character));
        }
      }
    }
  }

  private static boolean isPrintable(int character) {
    return switch (Character.getType(character)) {
      case Character.CONTROL,
          Character.FORMAT,
          Character.UNASSIGNED,
          Character.PRIVATE_USE,
          Character.LINE_SEPARATOR,
          Character.PARAGRAPH_SEPARATOR ->
          false;
      case Character.SPACE_SEPARATOR -> character == ' ';
      default -> true;
    };
  }

  /// A time as `time.Duration` has it: `6.87ms`, `1.5s`, `2m0.5s`.
  public static String duration(Duration time) {
    long nanos = time.toNanos();
    if (nanos < 1_000) {
      return nanos == 0 ? "0s" : nanos + "ns";
    }
    if (nanos < 1_000_000) {
      return decimal(nanos, 1_000) + "µs";
    }
    if (nanos < 1_000_000_000) {
      return decimal(nanos, 1_000_000) + "ms";
    }
    String seconds = decimal(nanos % 60_000_000_000L, 1_000_000_000) + "s";
    long minutes = time.toMinutes();
    if (minutes == 0) {
      return seconds;
    }
    return minutes < 60
        ? minutes + "m" + seconds
        : minutes / 60 + "h" + minutes % 60 + "m" + seconds;
  }

  private static String decimal(long nanos, long unit) {
    return java.math.BigDecimal.valueOf(nanos)
        .divide(java.math.BigDecimal.valueOf(unit))
        .stripTrailingZeros()
        .toPlainString();
  }

  /// The ID as Go's `%016x` prints it, which has a sign.
  public static String hex(long id) {
    return id < 0 ? String.format(Locale.ROOT, "-%015x", -id) : HexFormat.of().toHexDigits(id);
  }
}
