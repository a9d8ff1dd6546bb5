package sampo.cli.output;

import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// A table with a frame, as etcdctl's `-w table` prints it: titles in the middle, cells at the
/// right.
public record Table(List<String> titles, List<List<String>> rows) {

  String text() {
    int[] widths =
        IntStream.range(0, titles.size())
            .map(column ->
                Math.max(
                    width(titles.get(column)),
                    rows.stream().mapToInt(row -> width(row.get(column))).max().orElse(0)))
            .toArray();
    var text = new StringBuilder(frame(widths, "┌", "┬", "┐"));
    text.append(
        line(widths, titles.stream().map(title -> title.toUpperCase(Locale.ROOT)).toList(), true));
    if (!rows.isEmpty()) {
      text.append(frame(widths, "├", "┼", "┤"));
      rows.forEach(row -> text.append(line(widths, row, false)));
    }
    return text.append(frame(widths, "└", "┴", "┘")).toString();
  }

  private static int width(String cell) {
    return cell.codePointCount(0, cell.length());
  }

  private static String frame(int[] widths, String left, String between, String right) {
    return IntStream.of(widths)
        .mapToObj(width -> "─".repeat(width + 2))
        .collect(Collectors.joining(between, left, right + "\n"));
  }

  private static String line(int[] widths, List<String> cells, boolean centered) {
    return IntStream.range(0, widths.length)
        .mapToObj(column -> {
          int free = widths[column] + 2 - width(cells.get(column));
          int left = centered ? free / 2 : free - 1;
          return " ".repeat(left) + cells.get(column) + " ".repeat(free - left);
        })
        .collect(Collectors.joining("│", "│", "│\n"));
  }
}
