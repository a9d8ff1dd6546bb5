package torture;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.opentest4j.TestAbortedException;

/// Only an inconclusive run is repeated, and each attempt is recorded.
final class AttemptsTest {

  private static final RunVerdict SLOW = RunVerdict.inconclusive("too\n\tslow");
  private static final String SLOW_LINE = "INCONCLUSIVE\trun\ttoo slow\n";

  private final Attempts attempts;

  AttemptsTest(@TempDir Path directory) {
    attempts = new Attempts("run", directory.resolve("verdicts"));
  }

  private void run(RunVerdict... verdicts) {
    attempts.requirePass(List.of(verdicts).iterator()::next);
  }

  @Test
  void aPassEndsTheAttemptsAndNeedsNoFile() {
    new Attempts("run", null).requirePass(List.of(RunVerdict.PASS).iterator()::next);
  }

  @Test
  void theThirdAttemptMayPass() {
    run(SLOW, SLOW, RunVerdict.PASS);
    assertThat(attempts.file()).hasContent(SLOW_LINE.repeat(2) + "PASS\trun\tall guarantees hold");
  }

  @Test
  void theThirdInconclusiveAttemptFails() {
    assertThatThrownBy(() -> run(SLOW, SLOW, SLOW, RunVerdict.PASS))
        .hasMessage("run is inconclusive in all 3 attempts: too slow");
    assertThat(attempts.file()).hasContent(SLOW_LINE.repeat(3));
  }

  @Test
  void aViolationIsNotRepeated() {
    assertThatThrownBy(() -> run(SLOW, RunVerdict.violation("lost"), RunVerdict.PASS))
        .hasMessage("run has a violation: lost");
    assertThat(attempts.file()).hasContent(SLOW_LINE + "VIOLATION\trun\tlost");
  }

  @Test
  void anotherFailureIsNotRepeated() {
    assertThatThrownBy(() -> attempts.requirePass(() -> Assertions.fail("no"))).hasMessage("no");
    assertThat(attempts.file()).content().hasLineCount(1).startsWith("VIOLATION\trun\t");
  }

  @Test
  void aSkippedRunHasNoVerdict() {
    assertThatThrownBy(() -> attempts.requirePass(Assumptions::abort))
        .isInstanceOf(TestAbortedException.class);
    assertThat(attempts.file()).doesNotExist();
  }
}
