package sampo.cli.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.lang.ref.Reference;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import org.junit.jupiter.api.Test;

/// G1 gives its heap the sizes that [HeapSizing] asks for.
final class HeapSizingJvmTest {

  @Test
  void theHeapGrowsForAHeavyLoadAndShrinksAfterIt() throws Exception {
    var process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "@ops/jvm/server-g1.options",
                "-Xms32m",
                "-Xmx4g",
                "-Dsampo.heap-tuning=true",
                // G1's own growth depends on the speed of the machine, so its steps are minimal.
                "-XX:+UnlockExperimentalVMOptions",
                "-XX:G1ExpandByPercentOfAvailable=0",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                Loaded.class.getName())
            .redirectErrorStream(true)
            .start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).as(output).isZero();

    List<Long> mib = output.lines().map(Long::valueOf).toList();
    assertThat(mib.get(0)).as("before the first interval ends").isLessThan(300);
    assertThat(mib.get(1)).as("under the load").isBetween(500L, 900L);
    assertThat(mib.get(2)).as("in a pause").isGreaterThanOrEqualTo(mib.get(1));
    assertThat(mib.get(3)).as("after the load").isLessThan(200);
  }

  /// Prints the MiB of its heap at each step.
  static final class Loaded {
    private Loaded() {}

    static void main() {
      var heap = new HeapSizing.OfJvm();
      var sizing = new HeapSizing(heap, Long.MAX_VALUE);
      var live = new ArrayDeque<byte[]>();
      for (int kib = 0; kib < 300 << 10; kib++) {
        live.add(new byte[1 << 10]);
        if (live.size() > 50 << 10) {
          live.removeLast();
        }
      }
      for (int intervals : new int[] {0, 1, 6, 12}) {
        for (int i = 0; i < intervals; i++) {
          sizing.tick();
        }
        System.out.println(heap.committed() >> 20);
      }
      Reference.reachabilityFence(live);
    }
  }
}
