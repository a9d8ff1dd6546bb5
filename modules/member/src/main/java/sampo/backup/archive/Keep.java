package sampo.backup.archive;

import java.time.Duration;

/// The rules of [BackupRetention]. A backup stays if any of them keeps it.
///
/// @param newest the number of the newest backups (`--backup-keep`)
/// @param period how far back every time stays restorable; zero for no such rule
///   (`--backup-retention`)
/// @param daily the number of days whose last backup stays (`--backup-keep-daily`)
/// @param weekly the same for weeks (`--backup-keep-weekly`)
public record Keep(int newest, Duration period, int daily, int weekly) {

  /// Leaves retention to the bucket (`--backup-delete=false`). Its rule must keep files for the
  /// wanted period plus `--backup-interval`, because a time is restorable only while the backup
  /// before it exists. Steady writes then leave 17,280 segments a day, besides the merged ones.
  public static final Keep ALL = newest(Integer.MAX_VALUE);

  /// Whether the member deletes any file.
  public boolean deletes() {
    return !equals(ALL);
  }

  /// Keeps a number of backups, and no others.
  public static Keep newest(int count) {
    return new Keep(count, Duration.ZERO, 0, 0);
  }
}
