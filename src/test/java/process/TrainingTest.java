package process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import process.fixture.Member;
import process.fixture.Processes;

/// The training of the JVM (`ops/dev/aot`) survives a busy machine. This test finds a step of it
/// that gives up after a slow connection or a new leader, and so ends `ops/package`.
@Tag("process")
@Tag("long")
final class TrainingTest {

  /// Longer than a command's default timeouts, and than an election timeout.
  private static final Duration STALL = Duration.ofSeconds(10);

  @TempDir Path copy;
  private Process training;

  @Test
  void membersThatStallDoNotEndIt() throws Exception {
    String jar = System.getProperty("process.classpath");
    assumeTrue(jar != null, "it needs the jar, which the stage long names");
    Files.copy(Path.of(jar), Files.createDirectory(copy.resolve("target")).resolve("sampo.jar"));
    run(List.of("cp", "target/sampo-packaging.jar", copy.resolve("target").toString()));
    run(List.of("cp", "-a", "ops", copy.toString()));
    Path said = copy.resolve("output");
    var command = new ProcessBuilder(copy.resolve("ops/dev/aot").toString());
    training = command.redirectErrorStream(true).redirectOutput(said.toFile()).start();
    try {
      stallDuring("bench put", "--data-dir=");
      // Member 1 leads during the first round of loads.
      stallDuring("TrainingLoad", "--config-file=m1.yml");
      stallDuring("bench put --val-size 20000", "--config-file=m1.yml");
      assertThat(training.waitFor(30, TimeUnit.MINUTES)).isTrue();
      assertThat(training.exitValue()).as(Files.readString(said)).isZero();
      assertThat(copy.resolve("target/sampo.aot")).isNotEmptyFile();
      assertThat(copy.resolve("target/sampo-client.aot")).isNotEmptyFile();
    } finally {
      training.descendants().forEach(ProcessHandle::destroyForcibly);
      training.destroy();
    }
  }

  /// Waits for a load, and suspends the members whose command lines have a word.
  private void stallDuring(String load, String members) throws InterruptedException {
    Awaitility.await()
        .atMost(Member.TIMEOUT.multipliedBy(5))
        .until(() -> !training.isAlive() || !children(load).isEmpty());
    var stalled = children(members);
    if (training.isAlive()) {
      assertThat(stalled).isNotEmpty();
      run(Stream.concat(Stream.of("kill", "-STOP"), stalled.stream()).toList());
      if (!training.waitFor(STALL)) {
        run(Stream.concat(Stream.of("kill", "-CONT"), stalled.stream()).toList());
      }
    }
  }

  /// The ids of the processes of the training whose command lines have a text.
  private List<String> children(String text) {
    return training
        .children()
        .filter(child -> child.info().commandLine().orElse("").contains(text))
        .map(child -> Long.toString(child.pid()))
        .toList();
  }

  private static void run(List<String> words) {
    var result = Processes.run(Map.of(), "", words);
    assertThat(result.exitCode()).as("%s: %s", words, result).isZero();
  }
}
