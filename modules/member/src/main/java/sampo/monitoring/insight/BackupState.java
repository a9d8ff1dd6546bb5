package sampo.monitoring.insight;

import java.util.List;
import org.jspecify.annotations.Nullable;
import sampo.backup.archive.Restorable.Problem;

/// The report `backups` of a member that has a `--backup-dir`. Times are in milliseconds since
/// 1970, and 0 if unknown.
///
/// @param backupMillis the time of the last good backup
/// @param continuous whether the member has a continuous archive
/// @param archivedMillis `restorableMillis` if it has one
/// @param oldestMillis the earliest time from which the archive can be restored
/// @param gap whether the newest changes of the archive cannot be restored until the next backup
/// @param failure why the last attempt to archive or to save a backup failed; empty if none did
/// @param restorableMillis the time of the newest state that the files in the location restore
/// @param secondWriter whether another running cluster writes there under this member's name
/// @param deletionFailure why expired files stay; empty if the last deletions succeeded
/// @param strandedKeys the keys there of a cluster with this id, in whose place this one was
///   founded empty; 0 if there is none, or this one has as many
/// @param restoreFailure why an automatic restore would not bring this cluster back; else empty
/// @param onDataDisk whether the location is on the file system of the data directory
/// @param access whether the times tell what the location has; null up to Sampo 0.5
/// @param rivals the timelines of the location, if the automatic restore cannot choose this
///   cluster's among them; else empty. Null up to Sampo 0.5
public record BackupState(
    String destination,
    long backupMillis,
    long backupBytes,
    long intervalMillis,
    boolean continuous,
    long archivedMillis,
    long archivedRevision,
    long oldestMillis,
    boolean gap,
    String failure,
    long restorableMillis,
    Problem problem,
    boolean secondWriter,
    String deletionFailure,
    long strandedKeys,
    AutoRestore autoRestore,
    String restoreFailure,
    boolean onDataDisk,
    @Nullable Access access,
    @Nullable List<String> rivals) {

  /// The command that makes the running timeline the current one.
  public static final String MAKE_CURRENT = "sampo snapshot now --make-current";

  /// The command that shows the location of each member, and what fails there.
  public static final String SHOW = "sampo snapshot location";

  /// The result of the last listing of the location.
  public enum Access {
    /// The first one has not ended.
    PENDING,
    /// It has failed or hangs. The times are those of an earlier one, or 0.
    FAILED,
    /// It is of the disk below the one that has the earlier backups.
    UNMOUNTED,
    READ
  }

  /// Why the location may have backups although the times are 0; empty if it has none then.
  public String whyUnknown() {
    return switch (access) {
      case null -> "its release does not report whether it has read the location";
      case PENDING -> "the location has not been read yet";
      case FAILED -> "the location cannot be read";
      case UNMOUNTED -> "the disk of the location is not mounted";
      case READ -> "";
    };
  }

  /// The findings that only `doctor --production` reports.
  public List<Finding> inProduction(String member) {
    var found = new Diagnosis(member);
    new BackupDiagnosis(found, _ -> -1, this).production();
    return found.findings();
  }

  /// The result of `--auto-restore` if all data were lost now.
  public enum AutoRestore {
    OFF,
    /// The member has no backup yet, or has not finished the check.
    UNKNOWN,
    /// It chooses this cluster's newest state, and can read its backup.
    READY,
    /// It waits for the private key, which is kept elsewhere. All else was checked.
    NEEDS_KEY,
    /// It restores the state of the `--initial-snapshot` flags.
    DECLARED,
    FAILS
  }
}
