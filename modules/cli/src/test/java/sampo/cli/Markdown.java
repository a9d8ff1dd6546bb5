package sampo.cli;

import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;

/// A generated page of the manual.
final class Markdown {
  private final StringBuilder page;

  Markdown(String introduction) {
    page = new StringBuilder(introduction);
  }

  /// Adds a heading or a paragraph.
  void block(String markdown) {
    page.append('\n').append(markdown).append('\n');
  }

  void table(List<String> header, Collection<List<String>> rows) {
    block(row(header) + "\n|" + "---|".repeat(header.size()));
    rows.forEach(row -> page.append(row(row)).append('\n'));
  }

  private static String row(List<String> cells) {
    return cells.stream()
        .map(cell -> cell.replace("|", "\\|"))
        .collect(Collectors.joining(" | ", "| ", " |"));
  }

  static String code(String text) {
    return "`" + text + "`";
  }

  /// Lines of a help text, as one line in which flags are code and nothing else is markup that was
  /// not so before.
  static String prose(List<String> lines) {
    var parts = String.join(" ", lines).strip().replaceAll("\\s+", " ").split("`", -1);
    for (int i = 0; i < parts.length; i += 2) {
      parts[i] =
          parts[i].replaceAll("[<*\\[]", "\\\\$0").replaceAll("(?<![\\w-])--\\w[\\w-]*", "`$0`");
    }
    return String.join("`", parts);
  }

  @Override
  public String toString() {
    return page.toString();
  }
}
