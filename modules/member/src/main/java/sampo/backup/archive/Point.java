package sampo.backup.archive;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import sampo.raft.Lineage;

/// A state of the past that an [Archive] has.
public final class Point {

  /// The files of one member that lead to the state.
  ///
  /// @param segments those after the backup; none if the state is that of the backup, or within its
  ///   history
  record Route(SavedBackup backup, List<Segment> segments) {}

  private final TimelineFiles timeline;
  private final long revision;
  private final long millis;
  private final List<Route> routes;
  private final boolean isEarlierBackup;

  /// @param millis changes of tables at `revision` count up to this time
  /// @param routes at least one; the next is tried if a file of one is unreadable
  Point(
      TimelineFiles timeline,
      long revision,
      long millis,
      List<Route> routes,
      boolean isEarlierBackup) {
    this.timeline = timeline;
    this.revision = revision;
    this.millis = millis;
    this.routes = routes;
    this.isEarlierBackup = isEarlierBackup;
  }

  public long clusterId() {
    return timeline.clusterId();
  }

  /// As [Candidate#timeline].
  public long timeline() {
    return timeline.id();
  }

  public long revision() {
    return revision;
  }

  /// The last time at which the cluster is known to have had this state. For a revision within a
  /// file, the end of that file: [PastState#written] is exact.
  public Instant time() {
    Route route = routes.getFirst();
    long known =
        route.segments.stream()
            .skip(Math.max(0, route.segments.size() - 1))
            .mapToLong(last -> Math.max(last.until(), last.latest()))
            .reduce(route.backup.millis(), Math::max);
    return Instant.ofEpochMilli(Math.min(millis, known));
  }

  /// The time of the newest backup before the requested time, if no segments cover that time and
  /// this backup stands in.
  public Optional<Instant> earlierBackup() {
    return isEarlierBackup ? Optional.of(routes.getFirst().backup().at()) : Optional.empty();
  }

  /// The lineage of a store that is restored from it.
  Lineage child() {
    Lineage own = timeline.lineage();
    return new Lineage(timeline(), 0, own.origins(), own.epochs(), 0).child(clusterId(), revision);
  }

  long millis() {
    return millis;
  }

  List<Route> routes() {
    return routes;
  }
}
