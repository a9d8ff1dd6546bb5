package sampo.cli.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.lang.ref.Reference;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// G1 gives its heap the sizes that [HeapSizing] asks for, unless an operator has chosen otherwise.
final class HeapSizingJvmTest {

  @Test
  void theHeapGrowsForAHeavyLoadAndShrinksAfterIt() throws Exception {
    List<Long> mib = run(Loaded.class).lines().map(Long::valueOf).toList();
    assertThat(mib.get(0)).as("after one heavy interval").isLessThan(250);
    assertThat(mib.get(1)).as("after two").isBetween(300L, 1024L);
    assertThat(mib.get(2)).as("in a pause").isGreaterThanOrEqualTo(mib.get(1));
    assertThat(mib.get(3)).as("after the load").isLessThan(200);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "-XX:MinHeapFreeRatio=10 -XX:MaxHeapFreeRatio=20",
        "-Xminf0.1 -Xmaxf0.2",
        "-XX:+DisableExplicitGC",
        "-XX:-ExplicitGCInvokesConcurrent"
      })
  void anOperatorsOptionsCauseNoFailureAndRuleOutGrowth(String options) throws Exception {
    assertThat(run(Started.class, options.split(" "))).isEqualToIgnoringNewLines("false");
  }

  @Test
  void theDefaultOptionsAllowGrowth() throws Exception {
    assertThat(run(Started.class)).isEqualToIgnoringNewLines("true");
  }

  private static String run(Class<?> main, String... options) throws Exception {
    var words =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "@ops/jvm/server-g1.options",
                "-Xms32m",
                "-Xmx4g",
                "-XX:MinHeapFreeRatio=30",
                "-XX:MaxHeapFreeRatio=40",
                "-Dsampo.heap-tuning=true",
                // G1's own growth depends on the speed of the machine, so its steps are minimal.
                "-XX:+UnlockExperimentalVMOptions",
                "-XX:G1ExpandByPercentOfAvailable=0",
                "-XX:TieredStopAtLevel=1"));
    words.addAll(List.of(options));
    words.addAll(List.of("-cp", System.getProperty("java.class.path"), main.getName()));
    var process = new ProcessBuilder(words).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
    return output;
  }

  /// Sets the percentages as a member does under a load, and prints whether its heap may grow.
  static final class Started {
    private Started() {}

    static void main() {
      var heap = new HeapSizing.OfJvm();
      heap.keepFree(60, 100);
      System.out.println(heap.canGrow());
    }
  }

  /// Prints the MiB of its heap at each step.
  static final class Loaded {
    private Loaded() {}

    static void main() {
      var heap = new HeapSizing.OfJvm();
      var sizing = new HeapSizing(heap, Long.MAX_VALUE);
      var live = new ArrayDeque<byte[]>();
      for (int interval = 0; interval < 2; interval++) {
        for (int kib = 0; kib < 200 << 10; kib++) {
          live.add(new byte[1 << 10]);
          if (live.size() > 50 << 10) {
            live.removeLast();
          }
        }
        sizing.tick();
        System.out.println(heap.committed() >> 20);
      }
      for (int intervals : new int[] {6, 12}) {
        for (int i = 0; i < intervals; i++) {
          sizing.tick();
        }
        System.out.println(heap.committed() >> 20);
      }
      Reference.reachabilityFence(live);
    }
  }
}
