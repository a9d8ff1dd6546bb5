package architecture;

import static org.assertj.core.api.Assertions.assertThat;

import build.Modules;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// The section "Packages" in docs/internals/architecture.md is the map of a new contributor. It has
/// one row for each top-level package of the main code, and none for a package that is gone.
final class PackageListTest {

  private static final Pattern ROW = Pattern.compile("(?m)^\\| `(\\w+)` \\|");

  private static List<String> listedPackages() throws IOException {
    var page = Files.readString(Path.of("docs", "internals", "architecture.md"));
    assertThat(page).contains("\n## Packages\n");
    var section = page.split("\n## Packages\n", -1)[1].split("\n## ", -1)[0];
    return ROW.matcher(section).results().map(row -> row.group(1)).toList();
  }

  private static Set<String> topLevelPackages() throws IOException {
    var names = new TreeSet<String>();
    for (Path root : Modules.MAIN_SOURCES) {
      try (var files = Files.walk(root)) {
        files
            .filter(file -> file.toString().endsWith(".java") && !file.endsWith("module-info.java"))
            .filter(file -> !file.toString().contains(Source.ANCHOR))
            .forEach(file -> names.add(topLevelPackageOf(root.relativize(file))));
      }
    }
    return names;
  }

  /// The packages directly below `sampo` count as top-level, and are named without it.
  private static String topLevelPackageOf(Path source) {
    boolean isBelowSampo = source.startsWith("sampo") && source.getNameCount() > 2;
    return source.getName(isBelowSampo ? 1 : 0).toString();
  }

  @Test
  void eachTopLevelPackageHasExactlyOneRow() throws IOException {
    assertThat(topLevelPackages()).contains("actors", "sampo", "client", "spring");
    assertThat(listedPackages()).containsExactlyInAnyOrderElementsOf(topLevelPackages());
  }
}
