package simulation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/// The options of `ops/simulate` with which the nightly run explores new seeds.
final class SimulateTest {

  private static final String HEADING = "== ops/simulate ";

  /// The output without the line that has real times.
  private static List<String> simulate(long chance, String options) {
    var out = new ByteArrayOutputStream();
    var command = new Simulate(new PrintStream(out, true, UTF_8), new SplittableRandom(chance));
    assertThat(new CommandLine(command).execute(options.split(" "))).isZero();
    return out.toString(UTF_8).lines().filter(line -> !line.endsWith("real time")).toList();
  }

  @Test
  void thePrintedCommandReproducesNewSeeds() {
    var first = simulate(1, "--new-seeds --focus LIVES --seeds 1");
    var printed = first.getFirst().substring(HEADING.length());
    assertThat(first).contains("0 of 1 seeds found a fault");
    assertThat(simulate(2, printed + " --seeds 1")).isEqualTo(first);
    assertThat(simulate(2, "--new-seeds --focus LIVES --seeds 0")).doesNotContain(first.getFirst());
  }

  @Test
  void everyFocusRuns() {
    assertThat(simulate(1, "--new-seeds --every-focus --seeds 0"))
        .filteredOn(line -> line.startsWith(HEADING))
        .map(line -> Focus.valueOf(line.split(" ")[3]))
        .containsExactly(Focus.values());
  }
}
