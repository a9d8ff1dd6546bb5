package sampo.cli.diagnose;

import static org.assertj.core.api.Assertions.assertThat;
import static sampo.monitoring.insight.Finding.Severity.warning;

import java.util.List;
import org.junit.jupiter.api.Test;
import sampo.monitoring.insight.Finding;

/// The text of `sampo doctor`.
final class DoctorTest {

  @Test
  void oneCauseIsOneLineWithTheCommandsOfItsMembers() {
    var findings =
        List.of(
            new Finding("id", warning, "m1", "Same.", "first"),
            new Finding("id", warning, "m2", "Other.", ""),
            new Finding("id", warning, "m3", "Same.", "first"),
            new Finding("id", warning, "m4", "Same.", "second"));
    assertThat(Doctor.lines(findings))
        .containsExactly(
            "WARNING  m1, m3, m4: Same. (id)",
            "    first",
            "    second",
            "WARNING  m2: Other. (id)");
  }
}
