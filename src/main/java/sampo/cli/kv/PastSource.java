package sampo.cli.kv;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import sampo.archive.Archive;
import sampo.archive.Archiver;
import sampo.archive.Point;
import sampo.cli.connect.BackupArgument;
import sampo.cli.connect.BackupSource;
import sampo.cli.connect.ExitCodes;
import sampo.etcd.KeyRange;
import sampo.history.HistoryException;
import sampo.history.Moment;
import sampo.history.PastKeys;
import sampo.history.Times;
import sampo.state.backup.BackupFile;
import sampo.undo.StoredKeys;

/// The options that say where a past state is read, and the search for it.
///
/// 1. The cluster tells the revision of the moment, if it can.
/// 2. Without `--from`, the store is the source if it has that revision. Otherwise the member's
///    `--backup-dir` stands for `--from`.
/// 3. The backups are the source if they have that revision, and else the store if it does.
/// 4. Otherwise the newest earlier backup stands in for a time, but never for a revision.
final class PastSource {

  /// A state of the past.
  ///
  /// @param notes tell the user which state was chosen, and from where
  /// @param isStandIn whether it is older than the requested state, which no source has
  record Past(long revision, PastKeys keys, List<String> notes, boolean isStandIn)
      implements AutoCloseable {
    boolean isInStore() {
      return keys instanceof StoredKeys;
    }

    @Override
    public void close() throws IOException {
      keys.close();
    }
  }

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

  @Mixin private final BackupSource backups = new BackupSource();

  /// @throws IllegalArgumentException if the options contradict each other
  boolean isGiven() {
    if (from == null ? isForeign() : from.isEmpty()) {
      throw new IllegalArgumentException(
          "--from must name a backup file, a directory or s3://BUCKET/PREFIX");
    }
    if (clusterId != null && !clusterId.matches("\\p{XDigit}{1,16}")) {
      throw new IllegalArgumentException("--cluster-id must have 1 to 16 hexadecimal digits");
    }
    return from != null;
  }

  boolean isFile() throws IOException {
    return from != null && !new BackupArgument(from, backups).isDirectory();
  }

  boolean isForeign() {
    return otherCluster || clusterId != null;
  }

  /// The location of `--from`, or else the member's; empty if there is none.
  String location(ClusterHistory store) {
    return from == null ? store.backupLocation() : from;
  }

  /// Opens the backups. If a continuous archive ends before a revision, this waits for its next
  /// segments, because a member archives the newest changes only after a few seconds.
  ///
  /// @param revision 0 to wait for none
  Archive archive(ClusterHistory store, long revision) throws IOException {
    long deadline = System.nanoTime() + Archiver.INTERVAL.multipliedBy(2).toNanos();
    Archive archive = open(store);
    while (archive.oldestRevision() > 0
        && archive.newestRevision() < revision
        && System.nanoTime() < deadline) {
      ClusterKeyspace.backOff();
      archive = open(store);
    }
    return archive;
  }

  private Archive open(ClusterHistory store) throws IOException {
    var destination = backups.open(location(store));
    if (isForeign()) {
      return Archive.open(
          destination,
          clusterId == null ? 0 : Long.parseUnsignedLong(clusterId, 16),
          BackupFile.temporaryDirectory());
    }
    return Archive.open(destination, store.header().getClusterId(), BackupFile.temporaryDirectory())
        .withoutForks();
  }

  /// Finds the key-values of the command's range at a moment. All files are verified before this
  /// returns.
  ///
  /// @param moment null for the newest state of a backup file
  /// @throws HistoryException if no source has the moment; the message says how far back they go
  Past find(ClusterHistory store, @Nullable Moment moment) throws IOException {
    return new Search(store, moment).run();
  }

  private final class Search {
    private final ClusterHistory store;
    private final KeyRange range;
    private final @Nullable Moment moment;

    /// The revision of the moment; 0 if the cluster cannot tell.
    private long revision;

    /// Why the store is not the source.
    private String problem = "";

    Search(ClusterHistory store, @Nullable Moment moment) {
      this.store = store;
      this.range = store.range();
      this.moment = moment;
    }

    Past run() throws IOException {
      findRevision();
      if (from != null) {
        return isFile() ? fromFile(from) : fromArchive();
      }
      if (isInStore()) {
        return fromStore();
      }
      String why = problem + "; in the store, " + store.reach();
      if (store.backupLocation().isEmpty()) {
        throw HistoryException.tooOld(why + ". For an older state, give backups with --from");
      }
      try {
        return fromArchive();
      } catch (IOException | HistoryException failed) {
        throw HistoryException.tooOld(
            "%s. The member's --backup-dir does not help: %s. Give other backups with --from"
                .formatted(why, ExitCodes.reason(failed)));
      }
    }

    private void findRevision() {
      if (isForeign()) {
        revision = moment instanceof Moment.Revision(long given) ? given : 0;
        problem = "a backup file has no times";
      } else if (moment != null) {
        try {
          revision = store.revisionAt(moment);
          problem = "revision " + revision + " is compacted";
        } catch (HistoryException unknown) {
          if (!unknown.isTooOld()) {
            throw unknown;
          }
          problem = String.valueOf(unknown.getMessage());
        }
      }
    }

    private boolean isInStore() {
      return revision > 0 && !isForeign() && store.has(revision);
    }

    private Past fromStore() {
      return past(
          revision,
          new StoredKeys(store.keyspace(), range, revision),
          "the store; " + store.reach(),
          false);
    }

    private Past fromFile(String name) throws IOException {
      try (BackupFile file =
          new BackupArgument(name, backups)
              .open(BackupFile.Digest.CHECKED, BackupFile.temporaryDirectory())) {
        long newest = file.verify().revision();
        if (!isForeign()) {
          new Lineage(store, name).requireOrigin(file.origin());
          new Lineage(store, name)
              .requireKeys(
                  newest, keys -> Archive.keysOf(file, keys, 0, BackupFile.temporaryDirectory()));
        }
        if (moment != null && revision == 0) {
          throw HistoryException.tooOld(
              problem + ". Or give no time, for the newest state in " + name);
        }
        if (revision > newest && isInStore()) {
          return fromStore();
        }
        long chosen =
            moment instanceof Moment.Revision || (0 < revision && revision < newest)
                ? revision
                : newest;
        return past(
            chosen,
            Archive.keysOf(file, range, chosen, BackupFile.temporaryDirectory()),
            "the backup " + name,
            chosen < revision);
      }
    }

    private Past fromArchive() throws IOException {
      Archive archive = archive(store, isForeign() || isInStore() ? 0 : revision);
      try {
        return fromArchive(archive);
      } catch (HistoryException lacking) {
        if (!lacking.isTooOld() || archive.otherClusters().isEmpty()) {
          throw lacking;
        }
        var ids = archive.otherClusters().stream().map("%016x"::formatted).toList();
        throw HistoryException.tooOld(
            ("%s. It also has backups of other clusters (%s), as after a restore: choose one with"
                    + " --from %s --cluster-id ID")
                .formatted(lacking.getMessage(), String.join(", ", ids), location(store)));
      }
    }

    private Past fromArchive(Archive archive) throws IOException {
      Point point;
      try {
        point = find(archive);
      } catch (HistoryException lacking) {
        if (lacking.isTooOld() && isInStore()) {
          return fromStore();
        }
        throw lacking;
      }
      // A member checks that its own archive continues its store, but not that its backups do.
      if (!isForeign() && (from != null || archive.oldestRevision() == 0)) {
        new Lineage(store, location(store))
            .requireKeys(point.revision(), keys -> archive.keys(keys, point));
      }
      if (point.revision() != revision && isInStore()) {
        return fromStore();
      }
      String source =
          point
                  .earlierBackup()
                  .map(time -> "the backup of " + Times.format(time))
                  .orElse("the archive")
              + " in "
              + location(store)
              + archive
                  .oldestTime()
                  .map(time -> ", which goes back to " + Times.format(time))
                  .orElse("");
      boolean isStandIn =
          revision > 0 ? point.revision() != revision : point.earlierBackup().isPresent();
      return past(point.revision(), archive.keys(range, point), source, isStandIn);
    }

    private Point find(Archive archive) throws IOException {
      if (moment == null) {
        return archive.newest();
      }
      try {
        return archive.find(revision > 0 ? new Moment.Revision(revision) : moment, store.now());
      } catch (HistoryException lacking) {
        if (!lacking.isTooOld() || revision == 0 || moment instanceof Moment.Revision) {
          throw lacking;
        }
        return archive.find(moment, store.now());
      }
    }

    private Past past(long chosen, PastKeys keys, String source, boolean isStandIn) {
      var notes = new ArrayList<String>();
      switch (moment) {
        case Moment.At(Instant time) -> notes.add("Time:   " + Times.format(time));
        case Moment.Ago(var age) -> notes.add("Time:   " + Times.format(store.now().minus(age)));
        case Moment.Revision _ -> {}
        case null -> {}
      }
      notes.add("State:  " + (isForeign() ? "revision " + chosen : store.describe(chosen)));
      notes.add("Source: " + source);
      if (isStandIn) {
        notes.add("Warning: no source has the state of that time, so this older one stands in.");
      }
      return new Past(chosen, keys, notes, isStandIn);
    }
  }
}
