package sampo.monitoring.insight;

import static sampo.monitoring.insight.Finding.Severity.critical;
import static sampo.monitoring.insight.Finding.Severity.info;
import static sampo.monitoring.insight.Finding.Severity.warning;

import java.time.Duration;
import java.util.Locale;
import java.util.function.ToLongFunction;

/// The rules by which a member finds out what is wrong with its backups. They read the metrics that
/// the alerts read, so that both agree.
///
/// @param metric returns the value of a metric, and -1 if the member does not have it
record BackupDiagnosis(Diagnosis found, ToLongFunction<String> metric) {

  private static final Duration ARCHIVE_LAG = Duration.ofSeconds(30);

  /// The time that the first backup of a member may take.
  private static final Duration FIRST_BACKUP = Duration.ofMinutes(15);

  private static final String SAVE = "sampo snapshot now";
  private static final String STATUS = "sampo snapshot status BACKUP-DIR";

  void check() {
    location();
    schedule();
    archive();
  }

  private long value(String name) {
    return metric.applyAsLong(name);
  }

  private Duration time(String name) {
    return Duration.ofSeconds(value(name));
  }

  private void location() {
    long stranded = value("sampo_backup_stranded_keys");
    if (stranded > 0) {
      found.add(
          "empty-cluster",
          critical,
          String.format(
              Locale.ROOT,
              "The cluster has started empty, but its --backup-dir has the backups of an earlier"
                  + " one with %,d keys. If its data were lost, stop the clients and see"
                  + " disasters.md. If it is meant to be new, give it another --backup-dir.",
              stranded),
          STATUS);
    }
    if (value("sampo_backup_second_writer") > 0) {
      found.add(
          "second-writer",
          critical,
          "Another process writes backups to its --backup-dir under the same member name and"
              + " cluster id, such as a copy of the cluster. Give that one another --backup-dir.",
          STATUS);
    }
    if (value("sampo_backup_deletion_failing") > 0) {
      found.add(
          "backup-deletion",
          warning,
          "It cannot delete obsolete backups, so its --backup-dir grows. The log says why. Allow"
              + " the deletion, or set --backup-delete=false if the bucket expires them.",
          "");
    }
  }

  private void schedule() {
    var age = time("sampo_backup_age_seconds");
    var interval = time("sampo_backup_interval_seconds");
    if (age.isPositive() && age.compareTo(interval.multipliedBy(2)) > 0) {
      found.add(
          "old-backup",
          warning,
          "The last good backup is %s old, and there should be one every %s. The log says why."
              .formatted(Diagnosis.text(age), Diagnosis.text(interval)),
          SAVE);
    } else if (value("sampo_backup_restorable") == 0
        && value("sampo_archive_gap_open") <= 0
        && time("sampo_backup_restorable_age_seconds").compareTo(FIRST_BACKUP) > 0) {
      found.add(
          "backup-missing",
          warning,
          "Its --backup-dir has no backup that can be restored. The log says why.",
          SAVE);
    }
  }

  private void archive() {
    var lag = time("sampo_archive_lag_seconds");
    if (value("sampo_archive_gap_open") > 0) {
      found.add(
          "archive-gap",
          warning,
          "The archive has a gap, and nothing after it can be restored until a backup is saved. The"
              + " log says if that fails.",
          STATUS);
    } else if (lag.compareTo(ARCHIVE_LAG) > 0) {
      found.add(
          "archive-lag",
          warning,
          "The archive lacks the last %s: its --backup-dir is slow or fails. The log says why."
              .formatted(Diagnosis.text(lag)),
          "");
    } else if (value("sampo_archive_gaps") > 0) {
      found.add(
          "archive-gap",
          info,
          "The archive has had a gap, which a backup has closed. The times within it cannot be"
              + " restored from this member's files.",
          STATUS);
    }
  }
}
