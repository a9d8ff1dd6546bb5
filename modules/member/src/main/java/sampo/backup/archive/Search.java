package sampo.backup.archive;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import sampo.backup.archive.Point.Route;
import sampo.backup.destination.Destination;
import sampo.history.HistoryException;
import sampo.history.Moment;
import sampo.history.Times;

/// Finds the files that lead to a moment, among those of all members of a timeline. It never
/// returns another state than the requested one without saying so.
///
/// @param backups the newest first by the time in their names
record Search(
    Destination destination,
    Path scratch,
    TimelineFiles timeline,
    List<Chain> chains,
    List<SavedBackup> backups) {

  Search(Destination destination, Path scratch, TimelineFiles timeline) {
    this(destination, scratch, timeline, timeline.chains(), timeline.backups());
  }

  /// The newest state.
  ///
  /// @throws HistoryException if newer revisions are behind a gap
  Point newest() throws IOException {
    Point unlabeled = newestWithoutLabel();
    if (unlabeled != null && unlabeled.revision() > newestRevision()) {
      return unlabeled;
    }
    long revision = newestRevision() < 0 ? revisionOf(backups.getFirst()) : newestRevision();
    for (Chain chain : chains) {
      if (chain.end().revision() > revision) {
        throw new HistoryException(
            ("%s has a gap after revision %d that no backup closes, so the changes up to revision"
                    + " %d cannot be restored. For the state before the gap, give --to %d")
                .formatted(destination, revision, chain.end().revision(), revision));
      }
    }
    return at(revision, Long.MAX_VALUE);
  }

  /// The newest backup whose revision no name tells, if it may be the newest file. A time in the
  /// future proves nothing, so such backups are compared by their content.
  private @Nullable Point newestWithoutLabel() throws IOException {
    long archived = chains.stream().mapToLong(Chain::lastMillis).max().orElse(0);
    Point newest = null;
    for (SavedBackup backup : backups) {
      if (backup.label() == null && backup.millis() > archived) {
        Point point = only(backup, false);
        newest = newest == null || point.revision() > newest.revision() ? point : newest;
      }
      if (backup.at().isBefore(Instant.now())) {
        break;
      }
    }
    return newest;
  }

  /// The newest revision that can be restored, as far as names tell; -1 if they tell none.
  long newestRevision() {
    long ofChains =
        chains.stream()
            .filter(chain -> !chain.backups().isEmpty())
            .mapToLong(chain -> chain.end().revision())
            .max()
            .orElse(-1);
    return backups.stream().mapToLong(SavedBackup::revision).reduce(ofChains, Math::max);
  }

  /// The state at a revision.
  ///
  /// @param millis see [Point]
  Point at(long revision, long millis) throws IOException {
    var routes = new ArrayList<Route>();
    // The longest chain knows the most changes of tables at its last revision.
    var longestFirst = Comparator.comparingLong((Chain chain) -> chain.end().index()).reversed();
    long end = 0;
    for (Chain chain : chains.stream().sorted(longestFirst).toList()) {
      // One that ends earlier at this revision may lack some, so it cannot stand in.
      boolean isComplete =
          chain.end().revision() > revision
              || chain.until() >= millis
              || chain.end().index() == end;
      if (routes.isEmpty() || isComplete) {
        end = routes.isEmpty() ? chain.end().index() : end;
        routes.addAll(routes(chain, revision, millis));
      }
    }
    var lastFirst = Comparator.comparingLong(SavedBackup::index).reversed();
    for (SavedBackup backup : backups.stream().sorted(lastFirst).toList()) {
      if (backup.revision() == revision && (routes.isEmpty() || isAhead(backup, millis))) {
        routes.addFirst(new Route(backup, List.of()));
        break;
      }
    }
    if (routes.isEmpty()) {
      routes.add(new Route(backupAfter(revision), List.of()));
    }
    return new Point(timeline, revision, millis, routes, false);
  }

  /// Whether a backup is beyond all segments, and not after a time.
  private boolean isAhead(SavedBackup backup, long millis) {
    return backup.millis() <= millis
        && chains.stream().allMatch(chain -> chain.end().index() < backup.index());
  }

  /// The routes from the last backup of a chain before a state, and from the one before that.
  private static List<Route> routes(Chain chain, long revision, long millis) {
    if (!chain.restores(revision)) {
      return List.of();
    }
    List<SavedBackup> before =
        chain.backups().reversed().stream()
            .filter(
                b -> b.revision() < revision || (b.revision() == revision && b.millis() <= millis))
            .limit(2)
            .toList();
    return (before.isEmpty() ? List.of(chain.backups().getFirst()) : before)
        .stream().map(backup -> new Route(backup, segments(chain, backup, revision))).toList();
  }

  private static List<Segment> segments(Chain chain, SavedBackup backup, long revision) {
    return chain.segments().stream()
        .filter(each -> each.to().index() > backup.index() || each.isEmpty())
        .filter(each -> each.to().index() >= backup.index())
        .filter(each -> each.from().revision() <= revision)
        .toList();
  }

  /// The first backup at or after a revision, whose own history may have it.
  private SavedBackup backupAfter(long revision) throws IOException {
    SavedBackup found = null;
    long newest = newestRevision();
    long lowest = Long.MAX_VALUE;
    boolean hasPassed = false;
    for (SavedBackup backup : backups) {
      // Backups without a label must be read, so only those up to the first older one are.
      long own = hasPassed ? backup.revision() : revisionOf(backup);
      newest = Math.max(newest, own);
      hasPassed |= own < revision;
      if (revision <= own && own <= lowest) {
        found = backup;
        lowest = own;
      }
    }
    if (found == null) {
      throw HistoryException.tooOld(
          "revision %d cannot be restored from %s, whose newest is %d%s"
              .formatted(revision, destination, newest, spans()));
    }
    return found;
  }

  private long revisionOf(SavedBackup backup) throws IOException {
    if (backup.label() != null) {
      return backup.revision();
    }
    try (var file = backup.open(destination, scratch)) {
      return file.verify().revision();
    }
  }

  private Point only(SavedBackup backup, boolean isEarlier) throws IOException {
    var routes = List.of(new Route(backup, List.of()));
    return new Point(timeline, revisionOf(backup), Long.MAX_VALUE, routes, isEarlier);
  }

  /// The state at a time.
  Point at(Moment moment, Instant time, Instant now) throws IOException {
    Optional<Point> found = inChains(moment, time, now);
    return found.isPresent() ? found.get() : backupBefore(time);
  }

  /// The state at a time, if a chain covers it.
  private Optional<Point> inChains(Moment moment, Instant time, Instant now) throws IOException {
    long millis = time.toEpochMilli();
    long revision = -1;
    Exception failure = null;
    for (Chain chain : chains) {
      try {
        var found = new ChainTimes(destination, chain).revisionAt(moment, millis, now);
        revision = Math.max(revision, found.orElse(-1));
      } catch (HistoryException unknown) {
        if (!unknown.isTooOld()) {
          throw unknown;
        }
        failure = unknown;
      } catch (IOException unreadable) {
        failure = unreadable;
      }
    }
    if (revision >= 0) {
      return Optional.of(at(revision, millis));
    }
    return switch (failure) {
      case null -> Optional.empty();
      case IOException unreadable -> throw unreadable;
      default -> throw (HistoryException) failure;
    };
  }

  /// The state of the newest backup that is not after a time.
  Optional<Point> lastBackupUpTo(Instant time) throws IOException {
    var before = backups.stream().filter(backup -> !backup.at().isAfter(time)).findFirst();
    return before.isEmpty() ? Optional.empty() : Optional.of(only(before.get(), true));
  }

  /// The newest backup up to a time that no chain covers.
  ///
  /// @throws HistoryException if there is none, or the time is in a gap or after the last chain
  private Point backupBefore(Instant time) throws IOException {
    var before = backups.stream().filter(backup -> !backup.at().isAfter(time)).findFirst();
    if (before.isEmpty()) {
      throw HistoryException.tooOld(
          "%s is older than what %s keeps, which begins at %s%s"
              .formatted(
                  Times.format(time), destination, Times.format(backups.getLast().at()), spans()));
    }
    if (before.get().at().equals(time.truncatedTo(ChronoUnit.SECONDS))) {
      return only(before.get(), false);
    }
    long millis = time.toEpochMilli();
    long backup = before.get().millis();
    if (chains.stream().anyMatch(c -> backup <= c.lastMillis() && c.lastMillis() < millis)) {
      boolean isEnd = chains.stream().allMatch(chain -> chain.lastMillis() < millis);
      throw HistoryException.tooOld(
          "%s is %s of the archive in %s%s"
              .formatted(
                  Times.format(time), isEnd ? "after the end" : "in a gap", destination, spans()));
    }
    return only(before.get(), true);
  }

  /// The spans that can be restored, as the end of a message; empty without chains.
  String spans() {
    List<Span> spans = Span.of(chains);
    return spans.isEmpty()
        ? ""
        : ". Restorable: " + String.join(", and ", spans.stream().map(Span::toString).toList());
  }
}
