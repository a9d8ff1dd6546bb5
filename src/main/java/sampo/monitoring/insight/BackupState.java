package sampo.monitoring.insight;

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
    long strandedKeys) {

  /// Why the location does not restore what the member has written there. A new backup ends each.
  public enum Problem {
    NONE,
    /// No backup is there, or the last one has vanished.
    NO_BACKUP,
    /// Changes after the last backup are missing.
    BROKEN_CHAIN,
    /// The files are encrypted to other recipients than the current ones.
    OTHER_RECIPIENTS
  }
}
