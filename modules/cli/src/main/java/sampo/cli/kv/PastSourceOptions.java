package sampo.cli.kv;

import java.io.IOException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import sampo.backup.file.BackupFile;
import sampo.backup.past.ArchiveSource;
import sampo.backup.past.FileSource;
import sampo.backup.past.Past;
import sampo.backup.past.PastSearch;
import sampo.backup.past.StoreHistory;
import sampo.cli.connect.BackupArgument;
import sampo.cli.connect.BackupSource;
import sampo.cli.connect.ExitCodes;
import sampo.etcd.KeyRange;
import sampo.history.HistoryException;
import sampo.history.Moment;

/// The options that say where a past state is read. [PastSearch] chooses among these sources.
final class PastSourceOptions {

  @Option(
      names = "--from",
      paramLabel = "SOURCE",
      description = "A backup file, a directory of backups or s3://BUCKET/PREFIX.")
  private @Nullable String from;

  @Option(names = "--other-cluster", description = "Accept backups of another cluster.")
  private boolean otherCluster;

  @Option(
      names = "--cluster-id",
      paramLabel = "HEX",
      description = "Read the backups of this cluster in SOURCE. Implies --other-cluster.")
  private @Nullable String clusterId;

  @Option(
      names = "--timeline",
      paramLabel = "HEX",
      description = "Read the backups of this timeline in SOURCE. Implies --other-cluster.")
  private @Nullable String timeline;

  @Mixin private final BackupSource backups = new BackupSource();

  /// @throws IllegalArgumentException if the options contradict each other
  boolean isGiven() {
    if (from == null ? isForeign() : from.isEmpty()) {
      throw new IllegalArgumentException(
          "--from must name a backup file, a directory or s3://BUCKET/PREFIX");
    }
    var _ = foreign();
    return from != null;
  }

  boolean isFile() throws IOException {
    return from != null && !new BackupArgument(from, backups).isDirectory();
  }

  boolean isForeign() {
    return otherCluster || clusterId != null || timeline != null;
  }

  private ArchiveSource.@Nullable Foreign foreign() {
    return isForeign()
        ? new ArchiveSource.Foreign(id("--cluster-id", clusterId), id("--timeline", timeline))
        : null;
  }

  private static long id(String option, @Nullable String hex) {
    if (hex != null && !hex.matches("\\p{XDigit}{1,16}")) {
      throw new IllegalArgumentException(option + " must have 1 to 16 hexadecimal digits");
    }
    return hex == null ? 0 : Long.parseUnsignedLong(hex, 16);
  }

  /// The location of `--from`, or else the member's; null if there is none.
  @Nullable ArchiveSource archive(StoreHistory store) {
    String location = from == null ? store.backupLocation() : from;
    return location.isEmpty()
        ? null
        : new ArchiveSource(store, location, () -> backups.open(location), foreign());
  }

  /// Finds the key-values of a range at a moment. A `--from` that cannot be opened is an error also
  /// if the store has the state, because the user has asked for it.
  ///
  /// @param moment null for the newest state of a backup file
  Past find(ClusterKeyspace cluster, StoreHistory store, KeyRange range, @Nullable Moment moment)
      throws IOException {
    if (from != null && isFile()) {
      try (BackupFile file =
          new BackupArgument(from, backups)
              .open(BackupFile.Digest.CHECKED, BackupFile.temporaryDirectory())) {
        var source = new FileSource(file, from, isForeign());
        if (!isForeign()) {
          source.requireOwn(store, cluster::memberIds);
        }
        return PastSearch.backupsFirst(store, source, ExitCodes::reason).find(range, moment);
      }
    }
    ArchiveSource archive = archive(store);
    if (from != null && archive != null) {
      var _ = archive.open(0);
      return PastSearch.backupsFirst(store, archive, ExitCodes::reason).find(range, moment);
    }
    try {
      return (archive == null
              ? PastSearch.inStore(store)
              : PastSearch.storeFirst(store, archive, ExitCodes::reason))
          .find(range, moment);
    } catch (HistoryException lacking) {
      String advice =
          archive == null
              ? ". For an older state, give backups with --from"
              : ". Give other backups with --from";
      throw lacking.isTooOld() ? HistoryException.tooOld(lacking.getMessage() + advice) : lacking;
    }
  }
}
