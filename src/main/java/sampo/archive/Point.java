package sampo.archive;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// A state of the past that an [Archive] has.
public final class Point {

  /// The files of one member that lead to the state.
  ///
  /// @param segments those after the backup; none if the state is that of the backup, or within its
  ///   history
  record Route(SavedBackup backup, List<Segment> segments) {}

  private final long revision;
  private final long millis;
  private final List<Route> routes;
  private final boolean isEarlierBackup;

  /// @param millis changes of tables at `revision` count up to this time
  /// @param routes at least one; the next is tried if a file of one is unreadable
  Point(long revision, long millis, List<Route> routes, boolean isEarlierBackup) {
    this.revision = revision;
    this.millis = millis;
    this.routes = routes;
    this.isEarlierBackup = isEarlierBackup;
  }

  public long revision() {
    return revision;
  }

  /// The time of the newest backup before the requested time, if no segments cover that time and
  /// this backup stands in.
  public Optional<Instant> earlierBackup() {
    return isEarlierBackup ? Optional.of(routes.getFirst().backup().at()) : Optional.empty();
  }

  long millis() {
    return millis;
  }

  List<Route> routes() {
    return routes;
  }
}
