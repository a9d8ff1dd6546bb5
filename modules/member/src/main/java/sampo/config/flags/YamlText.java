package sampo.config.flags;

/// Makes the text of a configuration file fit for SnakeYAML, which takes no tab between two parts
/// of a line. Go's parser and the specification of YAML do.
final class YamlText {

  private static final char NO_QUOTE = 0;

  private final StringBuilder text;

  /// The quote that the current position is in.
  private char quote = NO_QUOTE;

  /// The number of braces and brackets around the current position. Within them, as in JSON, lines
  /// may be indented by tabs.
  private int depth;

  private YamlText(String text) {
    this.text = new StringBuilder(text);
  }

  /// Writes a space for each tab that separates two parts of a line. Tabs in values stay, and so do
  /// those that indent a line outside of braces, because nobody knows their width.
  static String withoutTabs(String text) {
    return text.indexOf('\t') < 0 ? text : new YamlText(text).replaceTabs();
  }

  private String replaceTabs() {
    char last = '\n';
    for (int i = 0; i < text.length(); i++) {
      char next = text.charAt(i);
      if (quote != NO_QUOTE) {
        i += skipped(next, i);
        last = next;
      } else if (next == '#' && (i == 0 || isBlank(text.charAt(i - 1)))) {
        i = endOfLine(i) - 1;
      } else if (next == '\t') {
        i = replace(i, last);
      } else if (next != ' ') {
        quote = (next == '"' || next == '\'') && separates(last) ? next : NO_QUOTE;
        if ((next == '{' || next == '[') && separates(last)) {
          depth++;
        } else if ((next == '}' || next == ']') && depth > 0) {
          depth--;
        }
        last = next;
      }
    }
    return text.toString();
  }

  /// Handles a character within quotes.
  ///
  /// @return the number of further characters that belong to it
  private int skipped(char next, int at) {
    boolean isEscape = next == '\\' && quote == '"';
    boolean isDoubled = next == quote && quote == '\'' && charAt(at + 1) == quote;
    if (next == quote && !isDoubled) {
      quote = NO_QUOTE;
    }
    return isEscape || isDoubled ? 1 : 0;
  }

  /// Replaces the tabs of a gap between two parts.
  ///
  /// @return the position of the last character of the gap
  private int replace(int from, char last) {
    int end = from;
    while (charAt(end) == '\t' || charAt(end) == ' ') {
      end++;
    }
    char after = charAt(end);
    boolean endsLine = after == '#' || after == '\n' || after == '\r' || after == NO_QUOTE;
    boolean indents = depth == 0 && (last == '\n' || last == '\r');
    if (endsLine || (!indents && (separates(last) || last == '"' || last == '\''))) {
      for (int i = from; i < end; i++) {
        text.setCharAt(i, ' ');
      }
    }
    return end - 1;
  }

  private int endOfLine(int from) {
    int end = from;
    while (end < text.length() && text.charAt(end) != '\n' && text.charAt(end) != '\r') {
      end++;
    }
    return end;
  }

  private char charAt(int index) {
    return index < text.length() ? text.charAt(index) : NO_QUOTE;
  }

  private static boolean isBlank(char c) {
    return c == ' ' || c == '\t' || c == '\n' || c == '\r';
  }

  /// Whether a value can begin after this character.
  private static boolean separates(char c) {
    return ":-,?[]{}\n\r".indexOf(c) >= 0;
  }
}
