package sampo.config.flags;

import java.time.Duration;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import sampo.config.BackupSettings;
import sampo.config.InvalidSettings;
import sampo.destination.Encryption;
import sampo.destination.Location;

/// The flags of the backups that a member saves automatically. etcd has none.
final class BackupFlags {

  private static final Duration DEFAULT_INTERVAL = Duration.ofHours(6);
  private static final int DEFAULT_KEEP = 8;
  private static final BackupSettings.Keep CONTINUOUS_KEEP =
      new BackupSettings.Keep(DEFAULT_KEEP, Duration.ofDays(2), 7, 4);

  @Option(
      names = "--backup-dir",
      paramLabel = "DIR|s3://BUCKET/PREFIX",
      description = "Where this member saves backups automatically (default: none).")
  private @Nullable String location;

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

  @Option(
      names = "--backup-continuous",
      arity = "0..1",
      fallbackValue = "true",
      description = "Also archive every committed change in --backup-dir (default: false).")
  private boolean continuous;

  @Option(
      names = "--backup-recipient",
      paramLabel = "KEY[,KEY]",
      description = "Public keys of age to which the files in --backup-dir are encrypted.")
  private @Nullable String recipients;

  @Option(
      names = "--backup-retention",
      paramLabel = "TIME",
      converter = GoTime.class,
      description =
          "How far back backups and the archive stay (default: 48h with --backup-continuous and"
              + " without --backup-keep, else 0).")
  private @Nullable Duration retention;

  @Option(
      names = "--backup-keep-daily",
      paramLabel = "N",
      description =
          "Number of days whose last backup stays too (default: 7 with --backup-continuous and"
              + " without --backup-keep, else 0).")
  private @Nullable Integer daily;

  @Option(
      names = "--backup-keep-weekly",
      paramLabel = "N",
      description =
          "Number of weeks whose last backup stays too (default: 4 with --backup-continuous and"
              + " without --backup-keep, else 0).")
  private @Nullable Integer weekly;

  /// @throws InvalidSettings if a value is wrong, or has no effect
  BackupSettings settings() {
    if (location == null && (interval != null || keep != null)) {
      throw new InvalidSettings(
          "--backup-interval and --backup-keep need --backup-dir, the folder of the backups");
    }
    if (location == null && continuous) {
      throw new InvalidSettings("--backup-continuous needs --backup-dir");
    }
    if (location == null && recipients != null) {
      throw new InvalidSettings("--backup-recipient needs --backup-dir");
    }
    return new BackupSettings(
        location == null ? null : parsed("--backup-dir", location, Location::parse),
        recipients == null
            ? Encryption.NONE
            : parsed("--backup-recipient", recipients, Encryption::to),
        interval == null ? DEFAULT_INTERVAL : interval,
        keep(),
        continuous);
  }

  /// `--backup-keep` alone means exactly that number of backups.
  private BackupSettings.Keep keep() {
    if (location == null && (retention != null || daily != null || weekly != null)) {
      throw new InvalidSettings(
          "--backup-retention, --backup-keep-daily and --backup-keep-weekly need --backup-dir");
    }
    var defaults =
        continuous && keep == null
            ? CONTINUOUS_KEEP
            : BackupSettings.Keep.newest(keep == null ? DEFAULT_KEEP : keep);
    return new BackupSettings.Keep(
        defaults.newest(),
        retention == null ? defaults.period() : retention,
        daily == null ? defaults.daily() : daily,
        weekly == null ? defaults.weekly() : weekly);
  }

  private static <T> T parsed(String flag, String text, Function<String, T> parser) {
    try {
      return parser.apply(text);
    } catch (IllegalArgumentException invalid) {
      throw new InvalidSettings(flag + ": " + invalid.getMessage());
    }
  }
}
