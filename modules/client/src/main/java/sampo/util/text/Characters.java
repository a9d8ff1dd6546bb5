package sampo.util.text;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;

/// The characters of a value that its reader does not see or takes for others: line ends, tabs,
/// no-break spaces, typographic quotes.
public final class Characters {

  private static final Map<Integer, String> ESCAPES =
      Map.of((int) '\r', "\\r", (int) '\n', "\\n", (int) '\t', "\\t", 0, "\\0");

  private static final Map<Pattern, String> KINDS = new LinkedHashMap<>();

  static {
    KINDS.put(Pattern.compile("\r"), "a carriage return (\\r), as in files with Windows line ends");
    KINDS.put(Pattern.compile("\n"), "a line break (\\n)");
    KINDS.put(Pattern.compile("\t"), "a tab (\\t)");
    KINDS.put(Pattern.compile("[\u201C-\u201F\u2018-\u201B\u00AB\u00BB]"), "typographic quotes");
    KINDS.put(Pattern.compile("^\".*\"$|^'.*'$", Pattern.DOTALL), "quotes around it");
    KINDS.put(
        Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}&&[^\r\n\t]]"), "an invisible character");
    KINDS.put(Pattern.compile("[\\p{Zs}&&[^ ]]"), "a no-break or other special space");
    KINDS.put(Pattern.compile("^ | $"), "a space at its begin or end");
  }

  private Characters() {}

  /// The text in one line, with an escape for each character that cannot be seen.
  public static String visible(String text) {
    var shown = new StringBuilder();
    text.codePoints().forEach(c -> append(shown, c));
    return shown.toString();
  }

  /// Whether a character has no glyph of its own, or controls a terminal or the direction of text.
  /// The ordinary space is visible.
  public static boolean isInvisible(int character) {
    if (character < 0x7f) {
      return character < ' ';
    }
    return switch (Character.getType(character)) {
      case Character.CONTROL,
          Character.FORMAT,
          Character.LINE_SEPARATOR,
          Character.PARAGRAPH_SEPARATOR,
          Character.SPACE_SEPARATOR,
          Character.SURROGATE,
          Character.PRIVATE_USE,
          Character.UNASSIGNED ->
          true;
      default -> isBlank(character);
    };
  }

  /// The letters and marks that Unicode lists as `Default_Ignorable_Code_Point` (fillers and
  /// variation selectors), and the empty Braille pattern.
  private static boolean isBlank(int c) {
    return switch (c) {
      case 0x34f, 0x115f, 0x1160, 0x17b4, 0x17b5, 0x2800, 0x3164, 0xffa0 -> true;
      default ->
          (c >= 0x180b && c <= 0x180f)
              || (c >= 0xfe00 && c <= 0xfe0f)
              || (c >= 0xe0100 && c <= 0xe01ef);
    };
  }

  private static void append(StringBuilder shown, int character) {
    if (!isInvisible(character)) {
      shown.appendCodePoint(character);
    } else {
      shown.append(
          ESCAPES.getOrDefault(character, String.format(Locale.ROOT, "\\u%04x", character)));
    }
  }

  /// The characters of a value that are easily overlooked, such as `a tab (\t)`; empty if there is
  /// nothing.
  public static List<String> overlooked(String value) {
    var found = new ArrayList<String>();
    KINDS.forEach((kind, name) -> {
      if (kind.matcher(value).find()) {
        found.add(name);
      }
    });
    return found;
  }
}
