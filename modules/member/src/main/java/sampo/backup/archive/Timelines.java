package sampo.backup.archive;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import sampo.backup.destination.Destination;
import sampo.raft.Lineage;

/// All timelines of a destination, as a member without data sees them. If it lacks the key or the
/// permission to read, they are what the names of the files tell.
public final class Timelines {

  /// The revisions that a recovery skips.
  public static final long BUMP = 1_000_000_000;

  /// The difference between the clocks of a cluster and of its successor that is tolerated.
  private static final long SKEW_MILLIS = 60_000;

  /// @param lineages as its members know it, the newest first; none if no file with one was read
  /// @param term of the last entry; 0 if unknown
  /// @param index of the last entry; 0 if unknown
  /// @param isGivenUp see [GivenUpMark]
  public record Entry(
      Candidate candidate, List<Lineage> lineages, long term, long index, boolean isGivenUp) {

    /// The newest lineage.
    public Lineage lineage() {
      return lineages.isEmpty() ? Lineage.NONE : lineages.getFirst();
    }
  }

  private final Destination destination;
  private final List<TimelineFiles> timelines;

  private Timelines(Destination destination, List<TimelineFiles> timelines) {
    this.destination = destination;
    this.timelines = timelines;
  }

  /// @param isRecent whether [MemberFiles#listRecent] is enough
  public static Timelines list(Destination destination, boolean isRecent) throws IOException {
    var members = new ArrayList<MemberFiles>();
    for (Owner owner : Archive.owners(destination)) {
      members.add(
          isRecent
              ? MemberFiles.listRecent(destination, owner, true, all -> all)
              : MemberFiles.list(destination, owner, true));
    }
    return new Timelines(
        destination, Archive.relevant(TimelineSorter.sort(destination, members, true)));
  }

  /// In the order in which they have begun.
  public List<Entry> entries() {
    return timelines.stream().map(Timelines::entry).toList();
  }

  private static Entry entry(TimelineFiles timeline) {
    long index = Math.max(0, timeline.end().index());
    long term =
        timeline.lineage().epochs().stream()
            .filter(epoch -> index > 0 && epoch.lastIndex() >= index)
            .mapToLong(Lineage.Epoch::term)
            .findFirst()
            .orElse(0);
    var read = timeline.lineages().stream().filter(each -> each.recorded() > 0).toList();
    return new Entry(timeline.candidate(), read, term, index, timeline.isGivenUp());
  }

  /// The state that an automatic restore takes. Beyond [Archive#newest], a recovery has decided
  /// against all timelines that had ended by then, and not only against its ancestors. One that an
  /// operator has given up is never taken.
  ///
  /// @param declared the clusters that were restored from a declared state
  /// @throws UncertainTimelineException if several timelines are left, or none
  /// @throws sampo.history.HistoryException if the newest changes are behind a gap
  public Point newest(Set<Long> declared, Path scratch) throws IOException {
    List<TimelineFiles> left = current(timelines, declared);
    if (left.isEmpty()) {
      throw new Choice(destination.toString(), timelines).uncertain("the newest state");
    }
    return new Archive(destination, scratch, left, List.of(), false).newest();
  }

  static List<TimelineFiles> current(List<TimelineFiles> all, Set<Long> declared) {
    var kept = all.stream().filter(each -> !each.isGivenUp()).toList();
    return kept.stream()
        .filter(old -> kept.stream().noneMatch(next -> supersedes(next, old, declared)))
        .toList();
  }

  /// One for each timeline, in the order in which they have begun.
  public List<TimelineRemoval> removals() {
    return timelines.stream().map(each -> new TimelineRemoval(each, timelines)).toList();
  }

  /// The highest revision that the name of any file tells; 0 for none.
  public static long highestRevision(Destination destination) throws IOException {
    var all = new ArrayList<MemberFiles>();
    for (Owner owner : Archive.owners(destination)) {
      all.add(MemberFiles.listRecent(destination, owner, true, files -> files));
    }
    return highestRevision(all);
  }

  /// The same in a listing.
  public static long highestRevision(List<MemberFiles> all) {
    long highest = 0;
    for (MemberFiles files : all) {
      highest =
          files.backups().stream().mapToLong(SavedBackup::revision).reduce(highest, Math::max);
      highest =
          files.segments().stream()
              .mapToLong(each -> each.to().revision())
              .reduce(highest, Math::max);
    }
    return highest;
  }

  /// Only a recovery leads to revisions that are so much higher. That shows in the location of each
  /// member, while only one has the note of a declaration.
  static boolean supersedes(TimelineFiles next, TimelineFiles old, Set<Long> declared) {
    if (next.equals(old) || next.backups().isEmpty()) {
      return false;
    }
    long end = old.end().revision();
    long overlap = old.lastMillis() - next.firstMillis();
    if (end > 0 && next.end().revision() - end > BUMP / 2) {
      return overlap <= (next.hasAllOf(old) ? SKEW_MILLIS : 0);
    }
    return declared.contains(next.clusterId())
        && next.lineage().timeline() != old.lineage().timeline()
        && next.end().revision() > end
        && overlap <= 0;
  }

  /// Reads the beginning of a backup from which a state can be restored.
  public void requireReadable(Point point) throws IOException {
    var failures = new ArrayList<IOException>();
    for (Point.Route route : point.routes()) {
      try (var in = destination.read(route.backup().name())) {
        var _ = in.read();
        return;
      } catch (IOException unreadable) {
        failures.add(unreadable);
      }
    }
    throw failures.getFirst();
  }
}
