package sampo.cli.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The choice of threads, from files as Linux writes them. `src/test/sh/etcd` looks at a real
/// member.
final class CompilerPriorityTest {

  @TempDir private Path process;

  @BeforeEach
  void writeThreads() throws IOException {
    thread(71, "java");
    thread(72, "C1 CompilerThre");
    thread(73, "C2 CompilerThre");
    thread(74, "a) b (c");
  }

  private void thread(int id, String name) throws IOException {
    Files.writeString(
        Files.createDirectories(process.resolve("task/" + id)).resolve("stat"),
        id + " (" + name + ") S 1 70 70 0 -1 4194368 9 0 0 0 41 2 0 0 23 3 52 0 123 456\n");
  }

  @Test
  void findsOnlyTheOptimizingCompilerWithItsNiceValue() throws IOException {
    assertThat(CompilerPriority.compilers(process))
        .containsExactly(new CompilerPriority.Compiler(73, 3));
  }
}
