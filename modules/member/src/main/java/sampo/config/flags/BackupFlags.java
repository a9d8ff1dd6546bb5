package sampo.config.flags;

import java.time.Duration;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;
import sampo.backup.archive.Keep;
import sampo.backup.destination.Encryption;
import sampo.backup.destination.Location;
import sampo.backup.destination.ServerSideEncryption;
import sampo.config.BackupSettings;
import sampo.config.InvalidSettings;
import sampo.util.text.Durations;

/// The flags of the backups that a member saves automatically. etcd has none.
final class BackupFlags {

  private static final Duration DEFAULT_INTERVAL = Duration.ofHours(6);
  private static final int DEFAULT_KEEP = 8;
  private static final Keep CONTINUOUS_KEEP = new Keep(DEFAULT_KEEP, Duration.ofDays(2), 7, 4);

  static final Set<String> OF_ENCRYPTION =
      Set.of("--backup-recipient", "--backup-sse", "--backup-sse-kms-key");

  @Option(
      names = "--backup-dir",
      paramLabel = "DIR|s3://BUCKET/PREFIX",
      description = "Where this member saves backups automatically (default: none).")
  private @Nullable String location;

  @Option(
      names = "--backup-interval",
      paramLabel = "TIME",
      converter = Time.class,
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
      names = "--backup-sse",
      paramLabel = "AES256|aws:kms|aws:kms:dsse",
      description = "Server-side encryption that S3 is asked for (default: that of the bucket).")
  private @Nullable String algorithm;

  @Option(
      names = "--backup-sse-kms-key",
      paramLabel = "ID",
      description = "Key in KMS for server-side encryption; implies --backup-sse=aws:kms.")
  private @Nullable String kmsKey;

  @Option(
      names = "--backup-retention",
      paramLabel = "TIME",
      converter = Time.class,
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

  @Option(
      names = "--backup-delete",
      arity = "0..1",
      fallbackValue = "true",
      defaultValue = "true",
      description =
          "Delete obsolete files in --backup-dir; false leaves that to the bucket (default: true).")
  private boolean deletes = true;

  /// Converts a duration of Sampo's own flags, which may have days and weeks.
  static final class Time implements ITypeConverter<Duration> {
    @Override
    public Duration convert(String text) {
      try {
        return Durations.parse(text);
      } catch (IllegalArgumentException invalid) {
        throw new TypeConversionException(String.valueOf(invalid.getMessage()));
      }
    }
  }

  /// Whether the flag's value is a duration of Sampo's own.
  static boolean needsUnit(OptionSpec option) {
    return Stream.of(option.converters()).anyMatch(Time.class::isInstance);
  }

  /// @throws InvalidSettings if a value is wrong, or has no effect
  BackupSettings settings() {
    if (location == null && (interval != null || keep != null)) {
      throw new InvalidSettings(
          "--backup-interval and --backup-keep need --backup-dir, the folder of the backups");
    }
    if (location == null && continuous) {
      throw new InvalidSettings("--backup-continuous needs --backup-dir");
    }
    if (location == null && isFilled(recipients)) {
      throw new InvalidSettings("--backup-recipient needs --backup-dir");
    }
    Location place = location == null ? null : parsed("--backup-dir", location, Location::parse);
    return new BackupSettings(
        place,
        place == null || recipients == null
            ? Encryption.NONE
            : parsed("--backup-recipient", recipients, Encryption::to),
        interval == null ? DEFAULT_INTERVAL : interval,
        keep(),
        continuous,
        atStore(place));
  }

  private ServerSideEncryption atStore(@Nullable Location place) {
    String flags = kmsKey == null ? "--backup-sse" : "--backup-sse and --backup-sse-kms-key";
    if (place instanceof Location.Bucket) {
      return parsed(flags, "", _ -> new ServerSideEncryption(algorithm, kmsKey));
    }
    if (isFilled(algorithm) || isFilled(kmsKey)) {
      throw new InvalidSettings(flags + ": --backup-dir must be s3://BUCKET/PREFIX");
    }
    return ServerSideEncryption.DEFAULT;
  }

  private static boolean isFilled(@Nullable String value) {
    return value != null && !value.isEmpty();
  }

  /// `--backup-keep` alone means exactly that number of backups.
  private Keep keep() {
    if (location == null && (retention != null || daily != null || weekly != null)) {
      throw new InvalidSettings(
          "--backup-retention, --backup-keep-daily and --backup-keep-weekly need --backup-dir");
    }
    if (!deletes) {
      if (keep != null || retention != null || daily != null || weekly != null) {
        throw new InvalidSettings(
            "--backup-delete=false keeps every file: remove --backup-keep, --backup-retention,"
                + " --backup-keep-daily and --backup-keep-weekly");
      }
      return Keep.ALL;
    }
    var defaults =
        continuous && keep == null
            ? CONTINUOUS_KEEP
            : Keep.newest(keep == null ? DEFAULT_KEEP : keep);
    return new Keep(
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
