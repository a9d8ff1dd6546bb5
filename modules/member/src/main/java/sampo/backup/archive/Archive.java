package sampo.backup.archive;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.DoubleConsumer;
import java.util.function.Predicate;
import sampo.backup.destination.Destination;
import sampo.backup.file.BackupFile;
import sampo.etcd.KeyRange;
import sampo.etcd.mvccpb.Event;
import sampo.history.HistoryException;
import sampo.history.Moment;
import sampo.history.PastKeys;
import sampo.history.TimeMark;
import sampo.raft.Lineage;

/// Reads the past from the backups and segments in one destination. It shows the files as they were
/// when it was opened, and never mixes those of two timelines: a request that may mean several
/// raises an [UncertainTimelineException].
///
/// A moment that the files do not have raises a [HistoryException], and an unreadable file an
/// [IOException]. Their messages are for the user.
public final class Archive {

  private static final KeyRange ALL_KEYS = new KeyRange.Span(ByteString.EMPTY, null);

  private final Destination destination;
  private final Path scratch;
  private final Choice choice;
  private final List<Long> otherClusters;
  private final boolean isCertain;

  /// The timeline that has begun last.
  private final Search latest;

  Archive(
      Destination destination,
      Path scratch,
      List<TimelineFiles> timelines,
      List<Owner> owners,
      boolean isCertain) {
    this.destination = destination;
    this.scratch = scratch;
    this.choice = new Choice(destination.toString(), timelines);
    this.otherClusters =
        clusters(owners).stream()
            .filter(id -> timelines.stream().noneMatch(each -> each.clusterId() == id))
            .toList();
    this.isCertain = isCertain;
    this.latest = search(timelines.getLast());
  }

  private Search search(TimelineFiles timeline) {
    return new Search(destination, scratch, timeline);
  }

  /// The search in a timeline that has a backup.
  private Search restorable(TimelineFiles timeline) {
    if (timeline.backups().isEmpty()) {
      throw HistoryException.tooOld(
          ("%s has changes of timeline %016x, but no backup of it. For another one, give"
                  + " --timeline ID:%s")
              .formatted(destination, timeline.id(), choice.list()));
    }
    return search(timeline);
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

  private static List<Long> clusters(List<Owner> owners) {
    return owners.stream().map(Owner::clusterId).distinct().toList();
  }

  /// Lists the files of a cluster or of a timeline.
  ///
  /// @param clusterId 0 for any
  /// @param timeline 0 for any
  /// @param scratch the directory for temporary files
  /// @throws NoBackupException if the cluster has no backup there
  public static Archive open(Destination destination, long clusterId, long timeline, Path scratch)
      throws IOException {
    List<Owner> owners = owners(destination);
    var all = relevant(TimelineSorter.sort(destination, list(destination, owners, clusterId)));
    if (all.isEmpty()) {
      throw noBackup(destination);
    }
    var chosen = all.stream().filter(each -> timeline == 0 || each.id() == timeline).toList();
    if (chosen.isEmpty()) {
      throw new IOException(
          "%s has no timeline %016x, only these:%s"
              .formatted(destination, timeline, new Choice("", all).list()));
    }
    return new Archive(destination, scratch, chosen, owners, false);
  }

  /// Omits the timelines without a backup, unless they have the newest changes.
  static List<TimelineFiles> relevant(List<TimelineFiles> timelines) {
    var saved = timelines.stream().filter(each -> !each.backups().isEmpty()).toList();
    long end = saved.stream().mapToLong(TimelineFiles::lastMillis).max().orElse(Long.MAX_VALUE);
    Predicate<Segment> hasWrites = each -> each.from().revision() < each.to().revision();
    return timelines.stream()
        .filter(each ->
            saved.contains(each)
                || (each.lastMillis() > end
                    && each.members().stream()
                        .anyMatch(member -> member.segments().stream().anyMatch(hasWrites))))
        .toList();
  }

  /// Lists the files of the past of a running store. If it has none, the files of an older release
  /// stand in, and [#isCertain] is false.
  ///
  /// @param lineage the bytes of the store's [Lineage]; empty for a member of an older release
  /// @throws NoBackupException if no backup there can be of its past
  public static Archive ofStore(
      Destination destination, long clusterId, ByteString lineage, Path scratch)
      throws IOException {
    Lineage own = Lineage.of(lineage);
    List<Owner> owners = owners(destination);
    List<MemberFiles> members = list(destination, owners, clusterId);
    var beginning = new TimelineFiles.Beginning(own.timeline(), 0, 0, "this cluster");
    Lineage whole = AgedFiles.extend(own, members, Set.of(own.timeline()));
    var past = members.stream().map(member -> member.within(whole)).toList();
    var proven = new TimelineFiles(clusterId, List.of(own), beginning, past);
    if (!proven.backups().isEmpty()) {
      return new Archive(destination, scratch, List.of(proven), owners, true);
    }
    var possible =
        relevant(TimelineSorter.sort(destination, members)).stream()
            .filter(each -> own.epochs().isEmpty() || each.hasUnstamped())
            .filter(each -> !each.backups().isEmpty() && each.lastMillis() >= own.bornMillis())
            .toList();
    if (possible.isEmpty()) {
      throw new NoBackupException(
          ("%s has no backup of this cluster's past, only of another cluster with the same id. To"
                  + " use that all the same, give --other-cluster")
              .formatted(destination));
    }
    var only = new Choice(destination.toString(), possible).only();
    return new Archive(destination, scratch, List.of(only), owners, false);
  }

  private static List<MemberFiles> list(Destination destination, List<Owner> owners, long clusterId)
      throws IOException {
    if (owners.isEmpty()) {
      throw noBackup(destination);
    }
    var members = new ArrayList<MemberFiles>();
    for (Owner owner : owners) {
      if (clusterId == 0 || owner.clusterId() == clusterId) {
        members.add(MemberFiles.list(destination, owner, true));
      }
    }
    if (members.isEmpty()) {
      var ids = clusters(owners).stream().map("%016x"::formatted).toList();
      throw new NoBackupException(
          ("%s has no backup of cluster %016x, only of another cluster (%s). To restore or undo"
                  + " from that, give --cluster-id")
              .formatted(destination, clusterId, String.join(", ", ids)));
    }
    return members;
  }

  private static NoBackupException noBackup(Destination destination) {
    return new NoBackupException(
        destination + " has no scheduled backups: give a member's --backup-dir");
  }

  /// Whether the files are proven to be the past of the store of [#ofStore].
  public boolean isCertain() {
    return isCertain;
  }

  /// The timelines, in the order in which they have begun.
  public List<Candidate> candidates() {
    return choice.timelines().stream().map(TimelineFiles::candidate).toList();
  }

  /// The ids of the other clusters that have backups in the destination, as after a restore.
  public List<Long> otherClusters() {
    return otherClusters;
  }

  /// The intervals of the last timeline that can be restored to any second, oldest first.
  public List<Span> spans() {
    return Span.of(latest.chains());
  }

  /// The time of the oldest backup.
  public Optional<Instant> oldestTime() {
    return choice.timelines().stream()
        .flatMap(timeline -> timeline.backups().stream())
        .map(SavedBackup::at)
        .min(Comparator.naturalOrder());
  }

  /// The first revision whose changes [#changes] can have; 0 if there are no segments.
  public long oldestRevision() {
    return latest.chains().stream().mapToLong(c -> c.start().revision() + 1).min().orElse(0);
  }

  /// The newest revision that can be restored; 0 if no file's name tells.
  public long newestRevision() {
    return Math.max(0, latest.newestRevision());
  }

  /// The first revision from which [#changes] has no gap up to `last`; 0 if it lacks `last`.
  public long changesBeginAt(long last) {
    long first = last + 1;
    for (long before = 0; before != first; ) {
      before = first;
      for (Chain chain : latest.chains()) {
        if (chain.end().revision() >= first - 1) {
          first = Math.min(first, chain.start().revision() + 1);
        }
      }
    }
    return first > last ? 0 : first;
  }

  /// The newest state of the timeline that has replaced all others.
  public Point newest() throws IOException {
    return restorable(choice.newest()).newest();
  }

  /// The state at a moment.
  public Point find(Moment moment, Instant now) throws IOException {
    return switch (moment) {
      case Moment.Revision(long revision) ->
          restorable(choice.with(revision)).at(revision, Long.MAX_VALUE);
      case Moment.At(Instant time) -> searchAt(time).at(moment, time, now);
      case Moment.Ago(var age) -> searchAt(now.minus(age)).at(moment, now.minus(age), now);
    };
  }

  /// The newest backup that is not after a time.
  public Optional<Point> backupBefore(Instant time) throws IOException {
    return searchAt(time).lastBackupUpTo(time);
  }

  /// Users give whole seconds, and a timeline that begins within one counts for it.
  private Search searchAt(Instant time) throws IOException {
    return restorable(choice.at(time.toEpochMilli() / 1000 * 1000 + 999));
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
      var state = new PastState(scratch, range, point.revision(), point.child());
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
    var state = new PastState(scratch, range, wanted, Lineage.NONE);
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
      try (var items = new SegmentStream(destination, chain.owner(), between(chain, next, to))) {
        long end = next - 1;
        for (var item = items.next(); item != null; item = items.next()) {
          if (item instanceof SegmentReader.Part(Segment part)) {
            next = Math.max(next, end + 1);
            end = part.to().revision();
          } else if (item instanceof SegmentReader.Revision row
              && next <= row.revision()
              && row.revision() <= to
              && keys.contains(row.keyValue().getKey())) {
            events.accept(row.event());
          }
        }
      }
      next = chain.end().revision() + 1;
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

  private Chain chainWith(long revision) throws IOException {
    var _ = choice.only();
    return latest.chains().stream()
        .filter(each -> each.start().revision() < revision && revision <= each.end().revision())
        .max(Comparator.comparingLong(each -> each.end().revision()))
        .orElseThrow(() ->
            HistoryException.tooOld(
                "the archive in %s lacks the changes of revision %d%s"
                    .formatted(destination, revision, latest.spans())));
  }
}
