package sampo.cli.diagnose;

import static org.assertj.core.api.Assertions.assertThat;
import static sampo.monitoring.insight.Finding.Severity.warning;

import java.util.List;
import org.junit.jupiter.api.Test;
import sampo.monitoring.insight.Finding;

/// The text of `sampo doctor`.
final class DoctorTest {

  @Test
  void theReasonOfSeveralWaitsIsPrintedOnce() {
    var findings =
        List.of(
            new Finding(Finding.WAITS, warning, "m1", "Long. No leader.", ""),
            new Finding(Finding.WAITS, warning, "m2", "Long.", ""),
            new Finding(Finding.WAITS, warning, "m3", "Other.", ""));
    assertThat(Doctor.lines(findings))
        .containsExactly(
            "WARNING  m1: Long. No leader. (member-waits)",
            "WARNING  m2: It runs, and waits for the same reason. (member-waits)",
            "WARNING  m3: Other. (member-waits)");
  }

  @Test
  void eachFindingHasItsLineAndNeighboursShareACommand() {
    var findings =
        List.of(
            new Finding("id", warning, "m1", "Same.", "first"),
            new Finding("id", warning, "m2", "Same.", "first"),
            new Finding("id", warning, "m3", "Same.", "second"),
            new Finding("other", warning, "", "Other.", "second"));
    assertThat(Doctor.lines(findings))
        .containsExactly(
            "WARNING  m1: Same. (id)",
            "WARNING  m2: Same. (id)",
            "    first",
            "WARNING  m3: Same. (id)",
            "    second",
            "WARNING  the cluster: Other. (other)",
            "    second");
  }
}
