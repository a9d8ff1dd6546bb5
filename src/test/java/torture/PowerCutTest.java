package torture;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;

/// Runs `ops/torture --cuts` for a few cuts. This class finds a write that is acknowledged before
/// it is on the disk, or files that a member cannot use after a power cut.
@Tag("torture")
@Timeout(value = 10 * Attempts.MAX, unit = TimeUnit.MINUTES)
final class PowerCutTest {

  private static final String KEPT = "data and logs stay in ";

  private final List<String> output = new ArrayList<>();

  private Attempts attempts;

  @BeforeEach
  void nameTheRun(TestInfo test) {
    attempts = Attempts.of("PowerCutTest." + test.getTestMethod().orElseThrow().getName());
  }

  private RunVerdict torture(String... flags) {
    RunVerdict verdict = Torture.run(output, flags);
    var noDisks = output.stream().filter(line -> line.startsWith(Disks.NONE)).toList();
    if (!noDisks.isEmpty()) {
      deleteKeptFiles();
    }
    assumeTrue(noDisks.isEmpty(), noDisks::toString);
    return verdict;
  }

  private void deleteKeptFiles() {
    output.stream()
        .filter(line -> line.startsWith(KEPT))
        .forEach(line -> DataFaults.delete(Path.of(line.substring(KEPT.length()))));
  }

  /// The first startup is cut, and then one member, a majority and all; once at a reopening.
  @Test
  void aClusterLosesNothing() {
    attempts.requirePass(() -> torture("--cuts=6", "--seed=1"));
    assertThat(String.join("\n", output)).contains("ONE=", "MAJORITY=", "ALL=");
  }

  /// These cuts aim at each phase but the return of space, and hit one member, a majority and all.
  /// The phases that they hit depend on the speed of the machine.
  @Test
  @Tag("long")
  void aClusterLosesNothingInAnyPhase() {
    attempts.requirePass(() -> torture("--cuts=10", "--seed=1"));
    assertThat(String.join("\n", output)).contains("ONE=", "MAJORITY=", "ALL=", "verified 1 times");
  }

  /// A single member has no other copy that could hide a loss. No other run reaches a reopening
  /// with this backend.
  @Test
  void aSingleMemberWithLevelDbInJavaLosesNothing() {
    attempts.requirePass(() -> torture("--cuts=4", "--seed=1", "--members=1", "--java-leveldb"));
  }

  /// This run passes if it finds the planted violation.
  @Test
  void aMemberThatDoesNotSyncLosesAcknowledgedWrites() {
    attempts.requirePass(() -> {
      var found = torture("--cuts=20", "--seed=1", "--members=1", "--flag=--unsafe-no-fsync");
      deleteKeptFiles();
      assertThat(found.kind()).as("output: %s", output).isEqualTo(RunVerdict.Kind.VIOLATION);
      assertThat(output)
          .anyMatch(
              line -> line.matches("NO: (acknowledged writes are lost|m1 ended by itself).*"));
      return new RunVerdict(RunVerdict.Kind.PASS, "the planted violation was found");
    });
  }
}
