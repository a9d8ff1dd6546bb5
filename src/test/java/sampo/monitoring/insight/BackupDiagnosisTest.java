package sampo.monitoring.insight;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sampo.backup.archive.Restorable.Problem;
import sampo.backup.destination.AccessFailure;
import sampo.monitoring.insight.BackupState.AutoRestore;

final class BackupDiagnosisTest {

  private static BackupState state(Problem problem, AutoRestore restore, String failure) {
    return new BackupState(
        "s3://b/p",
        0,
        0,
        0,
        true,
        0,
        0,
        0,
        false,
        failure,
        0,
        problem,
        false,
        "",
        0,
        restore,
        failure,
        true);
  }

  @Test
  void aFailureIsReportedAtOnceWithItsCauseFirstAndWithoutTheLocation() {
    var found = new Diagnosis("m1");
    String failure = AccessFailure.causeFirst("cannot write s3://b/p/m1.db: 403: allow it");
    found.backups(
        name -> name.equals("sampo_backup_restorable") ? 0 : -1,
        state(Problem.NO_BACKUP, AutoRestore.FAILS, failure));
    assertThat(found.findings())
        .map(Finding::id)
        .containsExactlyInAnyOrder("backup-missing", "auto-restore");
    assertThat(found.findings())
        .map(Finding::text)
        .allMatch(text -> text.startsWith("Cause: 403: allow it (cannot write BACKUP-DIR). "));
  }

  @ParameterizedTest
  @CsvSource({
    "NO_BACKUP, OFF, true",
    "NONE, UNKNOWN, true",
    "NONE, READY, false",
    "NONE, NEEDS_KEY, false"
  })
  void unknownIsNotHealthyInProduction(Problem problem, AutoRestore restore, boolean warns) {
    var ids = state(problem, restore, "").inProduction("m1").stream().map(Finding::id).toList();
    assertThat(ids).contains("backups-on-data-disk");
    assertThat(ids.contains("backup-unverified")).isEqualTo(warns);
  }
}
