package sampo.backup.past;

import com.google.common.util.concurrent.Uninterruptibles;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import sampo.backup.archive.Archive;
import sampo.backup.archive.Archiver;
import sampo.backup.archive.Candidate;
import sampo.backup.archive.NoBackupException;
import sampo.backup.archive.Point;
import sampo.backup.archive.Timelines;
import sampo.backup.destination.AccessFailure;
import sampo.backup.destination.Destination;
import sampo.backup.file.BackupFile;
import sampo.history.HistoryException;
import sampo.history.Moment;
import sampo.history.Times;
import sampo.raft.Lineage;

/// The scheduled backups and the continuous archive in one location. Unless the user chooses
/// foreign files, it reads only those that are the past of the store.
public final class ArchiveSource implements PastSource {

  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

  /// The number of backups that are tried as a stand-in, each of which may be a long download.
  private static final int MAX_STAND_INS = 3;

  /// The files of another cluster or timeline. An id of 0 accepts any.
  public record Foreign(long clusterId, long timelineId) {}

  private final StoreHistory store;
  private final String location;
  private final Supplier<Destination> destination;
  private final @Nullable Foreign foreign;
  private @Nullable Archive opened;

  /// @param destination opens `location`
  public ArchiveSource(
      StoreHistory store,
      String location,
      Supplier<Destination> destination,
      @Nullable Foreign foreign) {
    this.store = store;
    this.location = location;
    this.destination = destination;
    this.foreign = foreign;
  }

  public String location() {
    return location;
  }

  /// The files. If a continuous archive ends before a revision, this waits for its next segments,
  /// because a member archives the newest changes only after a few seconds.
  ///
  /// @param revision 0 to wait for none
  /// @throws sampo.backup.archive.NoBackupException if the location has no backup that may be used
  public Archive open(long revision) throws IOException {
    long deadline = System.nanoTime() + Archiver.INTERVAL.multipliedBy(2).toNanos();
    Archive archive = opened == null ? list() : opened;
    while (archive.oldestRevision() > 0
        && archive.newestRevision() < revision
        && System.nanoTime() < deadline) {
      Uninterruptibles.sleepUninterruptibly(POLL_INTERVAL);
      archive = list();
    }
    opened = archive;
    return archive;
  }

  private Archive list() throws IOException {
    var scratch = BackupFile.temporaryDirectory();
    return foreign == null
        ? Archive.ofStore(
            destination.get(), store.header().getClusterId(), store.lineage(), scratch)
        : Archive.open(destination.get(), foreign.clusterId(), foreign.timelineId(), scratch);
  }

  /// As [#open], for reading the changes up to a revision.
  ///
  /// @throws HistoryException if the files are not the past of the store
  public Archive openChanges(long revision) throws IOException {
    Archive archive = open(revision);
    if (!archive.isCertain() && archive.oldestRevision() > 0) {
      long newest = Math.min(archive.newestRevision(), store.header().getRevision());
      requireOwn(archive, archive.find(new Moment.Revision(newest), store.now()));
    }
    return archive;
  }

  @Override
  public State exact(Wanted wanted) throws IOException {
    try {
      return find(wanted);
    } catch (HistoryException | NoBackupException lacking) {
      boolean isFatal = lacking instanceof HistoryException other && !other.isTooOld();
      Optional<Candidate> ancestor = isFatal || isForeign() ? Optional.empty() : ancestor(wanted);
      if (ancestor.isEmpty()) {
        throw lacking;
      }
      throw HistoryException.tooOld(
          ("%s. That state is from before a recovery of this cluster: run the command with --from"
                  + " %s --cluster-id %016x --timeline %016x")
              .formatted(
                  lacking.getMessage(),
                  location,
                  ancestor.get().clusterId(),
                  ancestor.get().timeline()));
    }
  }

  /// The ancestor of the store's timeline that has written a state.
  private Optional<Candidate> ancestor(Wanted wanted) throws IOException {
    Lineage own = Lineage.of(store.lineage());
    Optional<Instant> time = wanted.time(store.now());
    if (own.origins().isEmpty()
        || time.filter(at -> at.toEpochMilli() >= own.bornMillis()).isPresent()) {
      return Optional.empty();
    }
    var all = Timelines.list(destination.get(), true).entries();
    return (time.isPresent() ? own.origins() : own.origins().reversed())
        .stream()
            .flatMap(origin ->
                all.stream()
                    .map(Timelines.Entry::candidate)
                    .filter(each -> each.timeline() == origin.timeline()))
            .filter(each ->
                time.isPresent()
                    ? !each.from().isAfter(time.get())
                    : each.revision() >= wanted.revision().orElse(Long.MAX_VALUE))
            .findFirst();
  }

  private State find(Wanted wanted) throws IOException {
    long revision = wanted.revision().orElse(0);
    Archive archive = open(isForeign() || revision == 0 || store.has(revision) ? 0 : revision);
    try {
      Moment moment = revision > 0 ? new Moment.Revision(revision) : wanted.moment();
      Point point = moment == null ? archive.newest() : archive.find(moment, store.now());
      if (point.earlierBackup().isPresent()) {
        throw HistoryException.tooOld("no continuous archive in " + location + " covers that time");
      }
      return read(archive, point, wanted);
    } catch (HistoryException lacking) {
      if (!lacking.isTooOld() || archive.otherClusters().isEmpty()) {
        throw lacking;
      }
      var ids = archive.otherClusters().stream().map("%016x"::formatted).toList();
      throw HistoryException.tooOld(
          ("%s. It also has backups of other clusters (%s), as after a restore: choose one with"
                  + " --from %s --cluster-id ID")
              .formatted(lacking.getMessage(), String.join(", ", ids), location));
    }
  }

  @Override
  public Optional<State> before(Instant time, Wanted wanted) throws IOException {
    if (opened == null) {
      return Optional.empty();
    }
    int attempts = 0;
    for (var found = opened.backupBefore(time); found.isPresent(); ) {
      Point point = found.get();
      // A backup that a wrong clock has named can be newer than the wanted state.
      if (point.revision() <= wanted.revision().orElse(Long.MAX_VALUE)) {
        try {
          return Optional.of(read(opened, point, wanted));
        } catch (IOException unreadable) {
          if (++attempts == MAX_STAND_INS || AccessFailure.isCauseOf(unreadable)) {
            throw unreadable;
          }
        }
      }
      found = opened.backupBefore(point.earlierBackup().orElseThrow().minusSeconds(1));
    }
    return Optional.empty();
  }

  private State read(Archive archive, Point point, Wanted wanted) throws IOException {
    if (!isForeign() && !archive.isCertain()) {
      requireOwn(archive, point);
    }
    String origin =
        point.earlierBackup().map(at -> "the backup of " + Times.format(at)).orElse("the archive")
            + " in "
            + location
            + archive.oldestTime().map(at -> ", which goes back to " + Times.format(at)).orElse("");
    return new State(point.revision(), archive.keys(wanted.range(), point), origin);
  }

  private void requireOwn(Archive archive, Point point) throws IOException {
    new OriginCheck(store, location)
        .requireKeys(point.revision(), keys -> archive.keys(keys, point));
  }

  @Override
  public boolean isForeign() {
    return foreign != null;
  }
}
