package sampo.cli.diagnose;

import static org.assertj.core.api.Assertions.assertThat;
import static sampo.monitoring.insight.Finding.Severity.warning;

import java.util.List;
import org.junit.jupiter.api.Test;
import sampo.monitoring.insight.Finding;

/// The text of `sampo doctor`.
final class DoctorTest {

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
