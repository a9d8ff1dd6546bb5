package sampo.cli.diagnose;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import sampo.util.text.Characters;

/// A table of `sampo top`, which adapts to the width of a terminal:
///
/// 1. Columns have their usual widths, so that they do not move between refreshes.
/// 2. If that is too wide, they lose their padding, and then the texts are shortened.
/// 3. If that is still too wide, the last optional column is left out, and so on.
final class TopTable {

  /// A text is not shortened to less than this.
  private static final int MIN_TEXT = 12;

  /// @param width the usual width
  /// @param isText whether it is aligned to the left and may be shortened; numbers never are
  record Column(String title, int width, boolean isText, boolean isOptional) {

    static Column text(String title, int width) {
      return new Column(title, width, true, false);
    }

    static Column number(String title, int width) {
      return new Column(title, width, false, false);
    }

    Column optional() {
      return new Column(title, width, isText, true);
    }
  }

  private final List<Column> columns;
  private final List<List<String>> rows = new ArrayList<>();

  TopTable(Column... columns) {
    this.columns = List.of(columns);
  }

  /// Adds a row. Clients choose keys and names, so no cell may control the terminal.
  void add(Object... cells) {
    rows.add(Arrays.stream(cells).map(cell -> Characters.visible(cell.toString())).toList());
  }

  int size() {
    return rows.size();
  }

  /// The line of titles, and the first rows.
  List<String> lines(int maxRows, int maxWidth) {
    var titles = columns.stream().map(Column::title).toList();
    var shown = Stream.concat(Stream.of(titles), rows.stream().limit(maxRows)).toList();
    var kept = new ArrayList<>(IntStream.range(0, columns.size()).boxed().toList());
    int[] widths = widths(shown, kept, maxWidth);
    for (int i = columns.size() - 1; i >= 0 && total(widths, kept) > maxWidth; i--) {
      if (columns.get(i).isOptional) {
        kept.remove(Integer.valueOf(i));
        widths = widths(shown, kept, maxWidth);
      }
    }
    int[] fitted = widths;
    return shown.stream().map(row -> line(row, kept, fitted)).toList();
  }

  private int[] widths(List<List<String>> shown, List<Integer> kept, int maxWidth) {
    int[] needed = new int[columns.size()];
    int[] widths = new int[columns.size()];
    for (int i : kept) {
      needed[i] = shown.stream().mapToInt(row -> TerminalWidth.of(row.get(i))).max().orElse(0);
      widths[i] = Math.max(needed[i], columns.get(i).width);
    }
    narrow(widths, kept, maxWidth, needed);
    int[] shortened = needed.clone();
    for (int i : kept) {
      shortened[i] = columns.get(i).isText ? Math.min(needed[i], MIN_TEXT) : needed[i];
    }
    narrow(widths, kept, maxWidth, shortened);
    return widths;
  }

  /// Narrows the column that is farthest above its minimum, until the table fits or none is.
  private void narrow(int[] widths, List<Integer> kept, int maxWidth, int[] minimum) {
    while (total(widths, kept) > maxWidth) {
      int widest = Collections.max(kept, Comparator.comparingInt(i -> widths[i] - minimum[i]));
      if (widths[widest] <= minimum[widest]) {
        return;
      }
      widths[widest]--;
    }
  }

  private int total(int[] widths, List<Integer> kept) {
    return kept.stream().mapToInt(i -> gap(i) + widths[i]).sum();
  }

  /// The spaces before a column. A text stands apart from the number before it.
  private int gap(int column) {
    if (column == 0) {
      return 0;
    }
    return columns.get(column).isText && !columns.get(column - 1).isText ? 2 : 1;
  }

  /// A text is shortened at its beginning, because the end tells keys and members apart.
  private String line(List<String> row, List<Integer> kept, int[] widths) {
    var line = new StringBuilder();
    for (int i : kept) {
      var cell = TerminalWidth.tail(row.get(i), widths[i]);
      var padding = " ".repeat(widths[i] - TerminalWidth.of(cell));
      line.repeat(' ', gap(i)).append(columns.get(i).isText ? cell + padding : padding + cell);
    }
    return line.toString().stripTrailing();
  }
}
