package architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The README quotes its figures from `docs/reference/performance.md`. The first cell of a row
/// links to a section there, or is empty for the section of the row above. The last two cells are
/// the figures of Sampo and etcd, which that section has in one cell, as `29 : 14`.
final class ReadmeFiguresTest {

  private static final Pattern LINK = Pattern.compile("performance\\.md#([\\w-]+)");

  @Test
  void eachFigureStandsInTheSectionThatItsRowLinksTo() throws IOException {
    var rows =
        section(Path.of("README.md"), "figures")
            .lines()
            .filter(line -> line.startsWith("|"))
            .skip(2)
            .toList();
    assertThat(rows).isNotEmpty();
    var anchor = "";
    for (String row : rows) {
      var link = LINK.matcher(row);
      anchor = link.find() ? link.group(1) : anchor;
      var cells = List.of(row.substring(0, row.lastIndexOf('|')).split("\\|", -1)).reversed();
      assertThat(section(Path.of("docs/reference/performance.md"), anchor))
          .as(row)
          .contains("| %s : %s |".formatted(cells.get(1).strip(), cells.get(0).strip()));
    }
  }

  private static String section(Path page, String anchor) throws IOException {
    return Stream.of(Files.readString(page).split("\n## ", -1))
        .filter(text -> text.toLowerCase(Locale.ROOT).replace(' ', '-').startsWith(anchor + "\n"))
        .findFirst()
        .orElseThrow(() -> new AssertionError(page + " has no section #" + anchor));
  }
}
