package sampo.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import process.fixture.Processes;

/// Generated commands do the same with `sampo` as with etcdctl 3.7, apart from the differences that
/// `docs/reference/commands.md` lists. See [Comparison]. This class finds a combination of flags
/// whose effect differs from etcdctl's.
///
/// `-Dprocess.newest-etcdctl` names the etcdctl; `ops/test --all` builds it. `-Dcommands.seeds=N`
/// runs more seeds, and so does `ops/fuzz --target COMMANDS`.
@Tag("process")
@Tag("slow")
final class GeneratedCommandsTest {

  private static final String ETCDCTL = System.getProperty("process.newest-etcdctl", "");
  private static final int SEEDS = Integer.getInteger("commands.seeds", 3);

  private static Comparison comparison() throws Exception {
    assumeTrue(!ETCDCTL.isEmpty(), "-Dprocess.newest-etcdctl names no program");
    var version = Processes.run(Map.of(), "", List.of(ETCDCTL, "version"));
    assertThat(version.out()).contains("version: 3.7");
    return new Comparison(ETCDCTL);
  }

  @Test
  void generatedCommandsShowOnlyListedDifferences() throws Exception {
    try (var comparison = comparison()) {
      for (int seed = 0; seed < SEEDS; seed++) {
        assertThat(comparison.run(seed, seed == 0 ? 4 : 0)).isEmpty();
      }
      assertThat(comparison.counts)
          .containsEntry("all", SEEDS * Comparison.COMMANDS)
          .containsKeys("put", "get", "del", "txn", "txn fails");
    }
  }

  @Test
  void eachToleratedDifferenceExists() throws Exception {
    try (var comparison = comparison()) {
      for (var difference : Difference.values()) {
        assertThat(comparison.differ(difference.example())).as(difference.name()).isTrue();
      }
    }
  }

  @Test
  void theManualListsTheToleratedDifferences() throws Exception {
    var manual = Files.readString(Path.of("docs", "reference", "commands.md"));
    var examples =
        manual
            .substring(manual.indexOf("### Other output"))
            .lines()
            .takeWhile(line -> !line.startsWith("## "))
            .filter(line -> line.startsWith("| `"))
            .map(line -> line.substring(2, line.indexOf(" | ")));
    assertThat(examples)
        .containsExactlyElementsOf(
            Arrays.stream(Difference.values()).map(Difference::cell).toList());
  }
}
