package sampo.monitoring.insight;

import static sampo.monitoring.insight.BackupState.MAKE_CURRENT;
import static sampo.monitoring.insight.BackupState.SHOW;
import static sampo.monitoring.insight.Finding.Severity.critical;
import static sampo.monitoring.insight.Finding.Severity.info;
import static sampo.monitoring.insight.Finding.Severity.warning;

import java.time.Duration;
import java.util.Locale;
import java.util.Set;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import sampo.backup.archive.Restorable;
import sampo.monitoring.insight.BackupState.Access;

/// The rules by which a member finds out what is wrong with its backups. They read the metrics that
/// the alerts read, so that both agree.
///
/// A text with a cause has no changing numbers, so that the findings of members with the same cause
/// can be joined. No text or command has the location, which only the role root may see.
///
/// @param metric returns the value of a metric, and -1 if the member does not have it
/// @param state has the causes; null for a member without a `--backup-dir`
record BackupDiagnosis(
    Diagnosis found, ToLongFunction<String> metric, @Nullable BackupState state) {

  private static final Duration ARCHIVE_LAG = Duration.ofSeconds(30);

  /// The time that the first backup of a member may take.
  private static final Duration FIRST_BACKUP = Duration.ofMinutes(15);

  private static final String SAVE = "sampo snapshot now --cluster";
  private static final String LOCATION = "the backup location";
  private static final String RELEASED_SAVE = "sampo snapshot now";
  private static final Set<String> RELEASED_COMMANDS =
      Set.of(
          RELEASED_SAVE,
          "sampo snapshot status BACKUP-DIR",
          "sampo snapshot status BACKUP-DIR --identity KEY-FILE",
          "sampo snapshot timelines BACKUP-DIR");
  private static final String SEE = " \"" + SHOW + "\" shows the location.";
  private static final String CHOICE =
      " If this cluster has the right data, to make its timeline the current one and delete no"
          + " backup, run `"
          + MAKE_CURRENT
          + "`.";
  private static final String MISSING = "Its --backup-dir has no backup that can be restored.";

  void check() {
    location();
    Access access = state == null ? Access.READ : state.access();
    if (access == Access.UNMOUNTED) {
      found.add(
          "backup-disk",
          warning,
          "The disk that has its earlier backups is not mounted, so new ones go to the disk below"
              + " it. Mount it again. If it is gone for good, run \"%s\".".formatted(MAKE_CURRENT));
    } else if (access == Access.READ) {
      schedule();
      archive();
      autoRestore();
    } else {
      unread(access == Access.PENDING);
    }
  }

  /// The ages count from the startup while nothing is known, and say nothing then.
  private void unread(boolean isPending) {
    int before = found.findings().size();
    if (state != null && state.restorableMillis() > 0) {
      schedule();
      archive();
    }
    if (found.findings().size() == before) {
      found.add(
          "backup-unknown",
          isPending && !fails() ? info : warning,
          cause(BackupState::failure)
              + "It is unknown which backups its --backup-dir has, because "
              + (isPending ? "it has not been read yet." : "it cannot be read.")
              + SEE);
      // Scripts for releases up to 0.5.0 know an unreadable location by this id.
      if (!isPending && value("sampo_backup_restorable") == 0) {
        found.add(
            "backup-missing",
            warning,
            "No backup can be restored while its --backup-dir cannot be read.");
      }
    }
  }

  /// A finding of Sampo 0.5 or older, without its command, which may not end it. Those releases
  /// report an unreadable location as empty. Other findings stay as they are.
  static Finding updated(Finding old) {
    boolean isDoubtful = old.id().equals("backup-missing") && old.command().equals(RELEASED_SAVE);
    String unknown =
        "Its --backup-dir is empty or cannot be read: its release does not tell which.";
    return RELEASED_COMMANDS.contains(old.command())
        ? new Finding(
            old.id(),
            old.severity(),
            old.member(),
            (isDoubtful ? old.text().replace(MISSING, unknown) : old.text())
                    .replace("BACKUP-DIR", LOCATION)
                + SEE)
        : old;
  }

  /// A new backup helps only where nothing fails.
  private void addUnsaved(String id, String text) {
    found.add(
        id,
        warning,
        cause(BackupState::failure) + text + (fails() ? SEE : ""),
        fails() ? "" : SAVE);
  }

  /// Then the other timeline probably has the right data, so no text may advise giving it up.
  private boolean isEmptied() {
    return value("sampo_backup_stranded_keys") > 0;
  }

  private boolean fails() {
    return state != null && !state.failure().isEmpty();
  }

  /// The findings of `doctor --production`, for which unknown is not healthy.
  void production() {
    // A location that fails has its finding in any case.
    if (state == null || state.access() == Access.FAILED || state.access() == Access.UNMOUNTED) {
      return;
    }
    if (!state.failure().isEmpty() || state.problem() != Restorable.Problem.NONE) {
      addUnsaved(
          "backup-unverified",
          "It has not shown that its --backup-dir gets and restores its newest state.");
    } else if (state.autoRestore() == BackupState.AutoRestore.UNKNOWN) {
      found.add(
          "backup-unverified",
          warning,
          "It has not yet checked whether --auto-restore would work. Ask again in a minute.");
    }
    if (state.onDataDisk()) {
      found.add(
          "backups-on-data-disk",
          info,
          "Its --backup-dir is on the disk of its data, and is lost with them. Use another disk, or"
              + " s3://BUCKET/PREFIX.");
    }
  }

  /// A failure as the first sentence of a finding; empty for none. Only the role root may see
  /// locations.
  private String cause(Function<BackupState, String> failure) {
    if (state == null || failure.apply(state).isEmpty()) {
      return "";
    }
    String file = "(?:" + Pattern.quote(state.destination()) + "|s3://)(?:\\S*[^\\s:,.)])?";
    return "Cause: " + failure.apply(state).replaceAll(file, LOCATION) + ". ";
  }

  private void autoRestore() {
    if (state == null) {
      return;
    }
    boolean offersChoice = state.rivals() != null && !state.rivals().isEmpty() && !isEmptied();
    switch (state.autoRestore()) {
      case OFF, UNKNOWN, READY -> {}
      case FAILS ->
          found.add(
              "auto-restore",
              warning,
              cause(BackupState::restoreFailure)
                  + "After a loss of all data, --auto-restore would not bring this cluster back."
                  + (offersChoice ? CHOICE : SEE));
      case NEEDS_KEY ->
          found.add(
              "auto-restore-key",
              info,
              "After a loss of all data, --auto-restore waits for the private key of"
                  + " --initial-snapshot-identity, which this member does not have. Verify the key"
                  + " where it is kept.");
      case DECLARED ->
          found.add(
              "auto-restore-declared",
              info,
              "Its --backup-dir does not show that the state of its --initial-snapshot flags was"
                  + " restored, so a loss of all data may bring that state back, and not the"
                  + " newest. Remove these flags unless that is meant.");
    }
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
                  "The cluster has started empty, but its --backup-dir has the backups of an"
                      + " earlier one with %,d keys. If its data were lost, stop the clients, move"
                      + " the new data directories aside, and start all members with"
                      + " --initial-cluster-state=auto --auto-restore: see \"All data are lost\" in"
                      + " disasters.md. If it is meant to be new, give it another --backup-dir, or"
                      + " run \"%s\".",
                  stranded,
                  MAKE_CURRENT)
              + SEE);
    }
    if (value("sampo_backup_second_writer") > 0) {
      found.add(
          "second-writer",
          critical,
          "Another process writes backups to its --backup-dir under the same member name and"
              + " cluster id, such as a copy of the cluster. Give that one another --backup-dir, or"
              + " stop it."
              + (isEmptied() ? SEE : CHOICE));
    }
    if (value("sampo_backup_deletion_failing") > 0) {
      found.add(
          "backup-deletion",
          warning,
          cause(BackupState::deletionFailure)
              + "It cannot delete obsolete backups, so its --backup-dir grows. Allow"
              + " the deletion, or set --backup-delete=false if the bucket expires them."
              + SEE);
    }
  }

  private void schedule() {
    var age = time("sampo_backup_age_seconds");
    var interval = time("sampo_backup_interval_seconds");
    if (age.isPositive() && age.compareTo(interval.multipliedBy(2)) > 0) {
      addUnsaved(
          "old-backup",
          "The last good backup is %s old, and there should be one every %s."
              .formatted(
                  fails()
                      ? "over " + Diagnosis.text(interval.multipliedBy(2))
                      : Diagnosis.text(age),
                  Diagnosis.text(interval)));
    } else if (value("sampo_backup_restorable") == 0
        && value("sampo_archive_gap_open") <= 0
        && (time("sampo_backup_restorable_age_seconds").compareTo(FIRST_BACKUP) > 0 || fails())) {
      addUnsaved("backup-missing", MISSING);
    }
  }

  private void archive() {
    var lag = time("sampo_archive_lag_seconds");
    if (value("sampo_archive_gap_open") > 0) {
      addUnsaved(
          "archive-gap",
          "The archive has a gap, and nothing after it can be restored until a backup is"
              + " saved.");
    } else if (lag.compareTo(ARCHIVE_LAG) > 0) {
      found.add(
          "archive-lag",
          warning,
          cause(BackupState::failure)
              + "The archive lacks the last %s: its --backup-dir is slow or fails."
                  .formatted(
                      fails() ? Diagnosis.text(ARCHIVE_LAG) + " or more" : Diagnosis.text(lag))
              + SEE);
    } else if (value("sampo_archive_gaps") > 0) {
      found.add(
          "archive-gap",
          info,
          "The archive has had a gap, which a backup has closed. The times within it cannot be"
              + " restored from this member's files.");
    }
  }
}
