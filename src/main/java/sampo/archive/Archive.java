package sampo.archive;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.DoubleConsumer;
import java.util.function.Predicate;
import sampo.destination.Destination;
import sampo.etcd.KeyRange;
import sampo.etcd.mvccpb.Event;
import sampo.history.HistoryException;
import sampo.history.Moment;
import sampo.history.PastKeys;
import sampo.history.TimeMark;
import sampo.history.Times;
import sampo.state.backup.BackupFile;

/// Reads the past of one cluster from the backups and segments that its members have in one
/// destination. It shows the files as they were when it was opened.
///
/// A moment that the files do not have raises a [HistoryException], and an unreadable file an
/// [IOException]. Their messages are for the user.
public final class Archive {

  private static final KeyRange ALL_KEYS = new KeyRange.Span(ByteString.EMPTY, null);

  private final Destination destination;
  private final long clusterId;
  private final List<Long> otherClusters;
  private final Path scratch;

  /// The files of the cluster as it runs now, and then those from before each time that it was
  /// emptied or restored with the same id. Revisions are comparable only within one element.
  private final List<Search> histories;

  private Archive(
      Destination destination,
      long clusterId,
      List<Long> otherClusters,
      Path scratch,
      List<Search> histories) {
    this.destination = destination;
    this.clusterId = clusterId;
    this.otherClusters = otherClusters;
    this.scratch = scratch;
    this.histories = histories;
  }

  /// The members that have backups in a destination, by cluster and name.
  public static List<Owner> owners(Destination destination) throws IOException {
    return destination.list("").stream()
        .flatMap(file -> SavedBackup.parse(file).stream())
        .map(SavedBackup::owner)
        .distinct()
        .sorted(Comparator.comparingLong(Owner::clusterId).thenComparing(Owner::member))
        .toList();
  }

  /// Lists the files of a cluster.
  ///
  /// @param clusterId 0 for the only cluster that has files there
  /// @param scratch the directory for temporary files
  /// @throws NoBackupException if the cluster has no backup there
  public static Archive open(Destination destination, long clusterId, Path scratch)
      throws IOException {
    List<Owner> owners = owners(destination);
    List<Long> clusters = owners.stream().map(Owner::clusterId).distinct().toList();
    String ids = String.join(", ", clusters.stream().map("%016x"::formatted).toList());
    if (clusters.isEmpty()) {
      throw new NoBackupException(
          destination + " has no scheduled backups: give a member's --backup-dir");
    }
    if (clusterId == 0 && clusters.size() > 1) {
      throw new IOException(
          ("%s has backups of several clusters (%s), as after a restore: choose one with"
                  + " --cluster-id. \"sampo snapshot status\" shows the times of each")
              .formatted(destination, ids));
    }
    long chosen = clusterId == 0 ? clusters.getFirst() : clusterId;
    var members = new ArrayList<MemberFiles>();
    for (Owner owner : owners) {
      if (owner.clusterId() == chosen) {
        members.add(MemberFiles.list(destination, owner));
      }
    }
    if (members.stream().allMatch(member -> member.backups().isEmpty())) {
      throw new NoBackupException(
          ("%s has no backup of cluster %016x, only of another cluster (%s). To restore or undo"
                  + " from that, give --cluster-id")
              .formatted(destination, chosen, ids));
    }
    List<Long> others = clusters.stream().filter(id -> id != chosen).toList();
    return new Archive(
        destination, chosen, others, scratch, Histories.of(destination, scratch, members));
  }

  /// This archive without the files from before the cluster was last emptied or restored.
  public Archive withoutForks() {
    return new Archive(destination, clusterId, otherClusters, scratch, histories.subList(0, 1));
  }

  public long clusterId() {
    return clusterId;
  }

  /// The ids of the other clusters that have backups in the destination, as after a restore.
  public List<Long> otherClusters() {
    return otherClusters;
  }

  /// The intervals that can be restored to any second, oldest first.
  public List<Span> spans() {
    return histories.reversed().stream().flatMap(each -> Span.of(each.chains()).stream()).toList();
  }

  /// The time of the oldest backup.
  public Optional<Instant> oldestTime() {
    return Optional.of(histories.getLast().backups().getLast().at());
  }

  /// The first revision whose changes [#changes] can have; 0 if there are no segments.
  public long oldestRevision() {
    var chains = histories.getFirst().chains();
    return chains.stream().mapToLong(chain -> chain.start().revision() + 1).min().orElse(0);
  }

  /// The newest revision that can be restored; 0 if no file's name tells.
  public long newestRevision() {
    return Math.max(0, histories.getFirst().newestRevision());
  }

  /// The newest state, unless it is that of an emptied cluster.
  public Point newest() throws IOException {
    Point newest = histories.getFirst().newest();
    for (Search older : histories.subList(1, histories.size())) {
      if (older.newestRevision() > newest.revision() || older.newestRevision() < 0) {
        throw new HistoryException(
            ("the cluster was emptied or restored, so the newest state in %s (revision %d) may not"
                    + " be the wanted one. Give a time or a revision with --to. Before that, the"
                    + " last backup is of %s%s")
                .formatted(
                    destination,
                    newest.revision(),
                    Times.format(older.backups().getFirst().at()),
                    older.spans()));
      }
    }
    return newest;
  }

  /// The state at a moment.
  public Point find(Moment moment, Instant now) throws IOException {
    return switch (moment) {
      case Moment.Revision(long revision) -> at(revision);
      case Moment.At(Instant time) -> at(moment, time, now);
      case Moment.Ago(var age) -> at(moment, now.minus(age), now);
    };
  }

  private Point at(long revision) throws IOException {
    List<Search> having =
        histories.stream()
            .filter(each -> each.newestRevision() < 0 || each.newestRevision() >= revision)
            .toList();
    Predicate<Search> covers = each -> each.chains().stream().anyMatch(c -> c.restores(revision));
    List<Search> covering = having.stream().filter(covers).toList();
    List<Search> best = covering.isEmpty() ? having : covering;
    if (best.size() > 1) {
      throw new HistoryException(
          "revision %d is ambiguous in %s, as the cluster was emptied or restored: give a time%s"
              .formatted(revision, destination, all().spans()));
    }
    return (best.isEmpty() ? histories : best).getFirst().at(revision, Long.MAX_VALUE);
  }

  private Point at(Moment moment, Instant time, Instant now) throws IOException {
    for (Search history : histories) {
      Optional<Point> found = history.inChains(moment, time, now);
      if (found.isPresent()) {
        return found.get();
      }
    }
    return all().backupBefore(time);
  }

  private Search all() {
    return new Search(
        destination,
        scratch,
        histories.stream().flatMap(each -> each.chains().stream()).toList(),
        histories.stream().flatMap(each -> each.backups().stream()).toList());
  }

  /// Reads and verifies all that a restore needs.
  ///
  /// @param withHistory whether to keep the revisions since the last compaction before the point
  /// @param progress receives the fraction of the segments that is read
  public PastState load(Point point, boolean withHistory, DoubleConsumer progress)
      throws IOException {
    return load(point, ALL_KEYS, withHistory, progress);
  }

  /// The key-values of a range. All files are verified before this method returns.
  public PastKeys keys(KeyRange range, Point point) throws IOException {
    return load(point, range, false, _ -> {});
  }

  private PastState load(Point point, KeyRange range, boolean withHistory, DoubleConsumer progress)
      throws IOException {
    var failures = new ArrayList<IOException>();
    for (Point.Route route : point.routes()) {
      var state = new PastState(scratch, range, point.revision());
      try {
        new Replay(destination, point, route, state).run(scratch, withHistory, progress);
        failures.forEach(each -> state.warn(each.getMessage() + "; other files stood in for it"));
        return state;
      } catch (IOException unreadable) {
        failures.add(unreadable);
        state.close();
      } catch (RuntimeException | Error failed) {
        state.close();
        throw failed;
      }
    }
    throw failures.getFirst();
  }

  /// The key-values of a range in one backup of Sampo or etcd, which this method verifies.
  ///
  /// @param revision 0 for the newest of the backup
  public static PastKeys keysOf(BackupFile backup, KeyRange range, long revision, Path scratch)
      throws IOException {
    BackupFile.Content content = backup.verify();
    if (revision > content.revision()) {
      throw HistoryException.tooOld(
          "revision %d is newer than the backup, which ends with revision %d"
              .formatted(revision, content.revision()));
    }
    long wanted = revision == 0 ? content.revision() : revision;
    Replay.requireRevision(content, wanted, "only an older backup can have it");
    var state = new PastState(scratch, range, wanted);
    try {
      Replay.copy(backup, state);
      return state;
    } catch (IOException | RuntimeException | Error failed) {
      state.close();
      throw failed;
    }
  }

  /// Passes the changes of a range from revision `from` to `to`, both included, in order.
  public void changes(KeyRange range, long from, long to, Consumer<Event> events)
      throws IOException {
    KeyRange.Span keys = range.toSpan();
    for (long next = from; next <= to; ) {
      Chain chain = chainWith(next);
      for (Segment segment : between(chain, next, to)) {
        try (var reader = SegmentReader.open(destination, chain.owner(), segment)) {
          for (var item = reader.next(); item != null; item = reader.next()) {
            if (item instanceof SegmentReader.Revision row
                && next <= row.revision()
                && row.revision() <= to
                && keys.contains(row.keyValue().getKey())) {
              events.accept(row.event());
            }
          }
        }
        next = Math.max(next, segment.to().revision() + 1);
      }
    }
  }

  /// The marks of the revisions from `from` to `to`, both included, in order.
  public List<TimeMark> marks(long from, long to) throws IOException {
    var marks = new ArrayList<TimeMark>();
    for (long next = from; next <= to; ) {
      Chain chain = chainWith(next);
      for (TimeMark mark : new ChainTimes(destination, chain).marks(between(chain, next, to))) {
        if (mark.last() >= next && mark.after() < to) {
          ChainTimes.append(marks, mark);
        }
      }
      next = chain.end().revision() + 1;
    }
    return marks;
  }

  private static List<Segment> between(Chain chain, long from, long to) {
    return chain.segments().stream()
        .filter(each -> each.from().revision() < Math.min(to, each.to().revision()))
        .filter(each -> each.to().revision() >= from)
        .toList();
  }

  private Chain chainWith(long revision) {
    Search current = histories.getFirst();
    return current.chains().stream()
        .filter(each -> each.start().revision() < revision && revision <= each.end().revision())
        .max(Comparator.comparingLong(each -> each.end().revision()))
        .orElseThrow(
            () ->
                HistoryException.tooOld(
                    "the archive in %s lacks the changes of revision %d%s"
                        .formatted(destination, revision, current.spans())));
  }
}
