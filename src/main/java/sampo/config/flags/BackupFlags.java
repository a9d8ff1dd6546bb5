package sampo.config.flags;

import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import sampo.config.BackupSettings;
import sampo.config.InvalidSettings;

/// The flags of the backups that a member saves by itself. etcd has none.
final class BackupFlags {

  private static final Duration DEFAULT_INTERVAL = Duration.ofHours(6);
  private static final int DEFAULT_KEEP = 8;

  @Option(
      names = "--backup-dir",
      paramLabel = "DIR",
      description = "Directory in which this member saves backups automatically (default: none).")
  private @Nullable Path folder;

  @Option(
      names = "--backup-interval",
      paramLabel = "TIME",
      converter = GoTime.class,
      description = "Interval between backups in --backup-dir (default: 6h).")
  private @Nullable Duration interval;

  @Option(
      names = "--backup-keep",
      paramLabel = "N",
      description = "Number of backups of this member to keep in --backup-dir (default: 8).")
  private @Nullable Integer keep;

  /// @throws InvalidSettings if a value is wrong, or has no effect
  BackupSettings settings() {
    if (folder == null && (interval != null || keep != null)) {
      throw new InvalidSettings(
          "--backup-interval and --backup-keep need --backup-dir, the folder of the backups");
    }
    return new BackupSettings(
        folder, interval == null ? DEFAULT_INTERVAL : interval, keep == null ? DEFAULT_KEEP : keep);
  }
}
