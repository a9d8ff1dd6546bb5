package sampo.config;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import sampo.backup.archive.Keep;
import sampo.backup.destination.Destination;
import sampo.backup.destination.Encryption;
import sampo.backup.destination.Location;
import sampo.backup.destination.ServerSideEncryption;

/// The backups that a member saves automatically.
///
/// @param location null for none (`--backup-dir`)
/// @param encryption of new files (`--backup-recipient`)
/// @param interval the time between two backups (`--backup-interval`)
/// @param keep which backups stay
/// @param continuous whether the changes between backups are archived (`--backup-continuous`)
/// @param atStore the encryption that a bucket is asked for (`--backup-sse`)
public record BackupSettings(
    @Nullable Location location,
    Encryption encryption,
    Duration interval,
    Keep keep,
    boolean continuous,
    ServerSideEncryption atStore) {

  /// @throws InvalidSettings if a value is wrong
  public BackupSettings {
    if (interval.compareTo(Duration.ofSeconds(1)) < 0) {
      throw new InvalidSettings("--backup-interval must be at least 1s");
    }
    if (keep.newest() < 1) {
      throw new InvalidSettings("--backup-keep must be at least 1");
    }
    if (keep.period().isNegative() || keep.daily() < 0 || keep.weekly() < 0) {
      throw new InvalidSettings(
          "--backup-retention, --backup-keep-daily and --backup-keep-weekly cannot be negative");
    }
  }

  /// Opens the [#location], which must be set, without accessing it yet.
  public Destination open() {
    return Objects.requireNonNull(location).open(encryption, atStore);
  }

  /// The location as another process of this machine can open it; empty if there is none.
  public String absoluteLocation() {
    return location instanceof Location.Directory(var path)
        ? path.toAbsolutePath().toString()
        : Objects.toString(location, "");
  }

  /// The local directory of the backups; null if there is none.
  public @Nullable Path folder() {
    return location instanceof Location.Directory(var path) ? path : null;
  }

  /// Rejects a directory whose backups would be lost together with the data.
  ///
  /// @throws InvalidSettings if the backups are in the data folder
  void requireOutside(Path dataDir) {
    Path folder = folder();
    if (folder != null
        && folder.toAbsolutePath().normalize().startsWith(dataDir.toAbsolutePath().normalize())) {
      throw new InvalidSettings(
          ("--backup-dir %s is in the data folder %s, which is deleted when a member begins anew:"
                  + " give another folder")
              .formatted(folder, dataDir));
    }
  }
}
