package sampo.monitoring.insight;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sampo.backup.archive.Restorable.Problem;
import sampo.backup.destination.AccessFailure;
import sampo.monitoring.insight.BackupState.Access;
import sampo.monitoring.insight.BackupState.AutoRestore;

final class BackupDiagnosisTest {

  private static BackupState state(Problem problem, AutoRestore restore, String failure) {
    return state(problem, restore, failure, Access.READ, 0);
  }

  private static BackupState state(
      Problem problem, AutoRestore restore, String failure, Access access, long restorable) {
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
        restorable,
        problem,
        false,
        "",
        0,
        restore,
        failure,
        true,
        access,
        failure.isEmpty() ? List.of("one timeline", "another one") : List.of());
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
        .allMatch(
            text -> text.startsWith("Cause: 403: allow it (cannot write the backup location). "));
    assertThat(found.findings()).map(Finding::command).containsOnly("");
  }

  @ParameterizedTest
  @CsvSource({"0, " + BackupState.MAKE_CURRENT, "500, " + BackupState.SHOW})
  void noCommandGivesUpTheDataBesideWhichAClusterHasStartedEmpty(long stranded, String command) {
    var metrics = Map.of("sampo_backup_stranded_keys", stranded, "sampo_backup_second_writer", 1L);
    var found = new Diagnosis("m1");
    found.backups(
        name -> metrics.getOrDefault(name, -1L), state(Problem.NONE, AutoRestore.FAILS, ""));
    assertThat(found.findings()).map(Finding::id).contains("auto-restore", "second-writer");
    assertThat(found.findings()).map(Finding::command).containsOnly("");
    assertThat(found.findings())
        .allMatch(one -> one.text().contains(command))
        .allMatch(one -> one.text().contains("run `") == (stranded == 0));
  }

  /// The metrics of a member that has restored nothing for some seconds.
  private static List<Finding> after(long seconds, Access access, long restorable) {
    var metrics =
        Map.of(
            "sampo_backup_restorable", restorable > 0 ? 1L : 0L,
            "sampo_backup_restorable_age_seconds", seconds,
            "sampo_backup_age_seconds", seconds,
            "sampo_backup_interval_seconds", 60L,
            "sampo_archive_lag_seconds", seconds);
    String failure = access == Access.PENDING ? "" : "refused";
    var state = state(Problem.NO_BACKUP, AutoRestore.FAILS, failure, access, restorable);
    var found = new Diagnosis("m1");
    found.backups(name -> metrics.getOrDefault(name, -1L), state);
    return found.findings();
  }

  @ParameterizedTest
  @CsvSource({
    "PENDING, backup-unknown, info",
    "FAILED, backup-unknown backup-missing, warning",
    "UNMOUNTED, backup-disk, warning"
  })
  void aLocationThatWasNotReadHasTheIdsOfAllReleasesAndIsNotEmpty(
      Access access, String ids, Finding.Severity severity) {
    assertThat(after(3600, access, 0))
        .allMatch(one -> one.severity() == severity && !one.text().contains("has no backup"))
        .map(Finding::id)
        .containsExactly(ids.split(" "));
  }

  @Test
  void membersWithTheSameCauseHaveTheSameText() {
    assertThat(after(200, Access.FAILED, 1)).isEqualTo(after(900, Access.FAILED, 1));
    assertThat(after(200, Access.FAILED, 1))
        .map(Finding::id)
        .containsExactly("old-backup", "archive-lag");
  }

  @Test
  void theFindingOfAnOlderReleaseClaimsNoMoreThanItKnows() {
    String text =
        "Cause: refused (cannot list BACKUP-DIR). Its --backup-dir has no backup that can be"
            + " restored.";
    var old =
        new Finding("backup-missing", Finding.Severity.warning, "m1", text, "sampo snapshot now");
    assertThat(BackupDiagnosis.updated(old).text())
        .contains("or cannot be read")
        .doesNotContain("BACKUP-DIR", "has no backup");
    assertThat(BackupDiagnosis.updated(old).command()).isEmpty();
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
