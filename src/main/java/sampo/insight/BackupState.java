package sampo.insight;

/// The report `backups` of a member that has a `--backup-dir`. Times are in milliseconds since
/// 1970, and 0 if unknown.
///
/// @param backupMillis the time of the last good backup
/// @param continuous whether the member has a continuous archive
/// @param archivedMillis the time until which the archive is complete
/// @param oldestMillis the earliest time from which the archive can be restored
/// @param gap whether the archive has a gap that no backup has closed yet
/// @param failure why the last attempt to archive or to save a backup failed; empty if none did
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
    String failure) {}
