package sampo.backup.archive;

import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// Decides which timeline a request means, where only one can be meant. It never guesses. One that
/// an operator has given up is meant only if no other one can be.
///
/// @param location names the destination in messages
/// @param timelines at least one, in the order in which they have begun
record Choice(String location, List<TimelineFiles> timelines) {

  /// The timeline that has replaced all others by restores or forced new clusters.
  TimelineFiles newest() throws UncertainTimelineException {
    List<TimelineFiles> kept = keptAmong(timelines);
    // A cluster that was started empty by mistake, and never written to, has nothing to lose.
    var written = kept.stream().filter(each -> each.end().revision() != 1).toList();
    List<TimelineFiles> left =
        (written.isEmpty() ? kept : written)
            .stream().filter(old -> kept.stream().noneMatch(t -> replaces(t, old))).toList();
    if (left.size() != 1) {
      throw uncertain("the newest state");
    }
    return left.getFirst();
  }

  private static boolean replaces(TimelineFiles next, TimelineFiles old) {
    return !next.backups().isEmpty() && next.descendsFrom(old) && next.follows(old);
  }

  /// The timeline that ran at a time, if it has followed all earlier ones.
  TimelineFiles at(long millis) throws UncertainTimelineException {
    List<TimelineFiles> begun = keptAmong(those(each -> each.firstMillis() <= millis));
    if (begun.isEmpty()) {
      return timelines.getFirst();
    }
    TimelineFiles last = begun.getLast();
    // Ancestors have their own rivals, such as the emptied cluster before a restore.
    if (begun.stream().anyMatch(old -> !old.equals(last) && !last.follows(old))) {
      throw uncertain("that time");
    }
    return last;
  }

  /// The only timeline that has written a revision, if all have run one after the other.
  TimelineFiles with(long revision) throws UncertainTimelineException {
    List<TimelineFiles> able = keptAmong(those(each -> each.beginning().revision() < revision));
    if (able.size() <= 1) {
      return able.isEmpty() ? timelines.getFirst() : able.getFirst();
    }
    List<TimelineFiles> having =
        able.stream()
            .filter(t -> t.end().revision() < 0 || t.end().revision() >= revision)
            .toList();
    if (having.isEmpty()) {
      return able.stream().max(Comparator.comparingLong(t -> t.end().revision())).orElseThrow();
    }
    TimelineFiles one = having.getFirst();
    if (having.size() > 1
        || able.stream().anyMatch(t -> !t.equals(one) && !one.follows(t) && !t.follows(one))) {
      throw uncertain("revision " + revision);
    }
    return one;
  }

  /// The only timeline.
  TimelineFiles only() throws UncertainTimelineException {
    if (timelines.size() > 1) {
      throw uncertain("the history");
    }
    return timelines.getFirst();
  }

  private static List<TimelineFiles> keptAmong(List<TimelineFiles> some) {
    var kept = some.stream().filter(each -> !each.isGivenUp()).toList();
    return kept.isEmpty() ? some : kept;
  }

  private List<TimelineFiles> those(Predicate<TimelineFiles> test) {
    return timelines.stream().filter(test).toList();
  }

  UncertainTimelineException uncertain(String what) {
    boolean isOneCluster = timelines.stream().map(TimelineFiles::clusterId).distinct().count() == 1;
    return new UncertainTimelineException(
        "%s is ambiguous in %s: %s. Choose one with --timeline ID%s:%s"
            .formatted(
                what,
                location,
                isOneCluster
                    ? "the cluster was emptied or restored, or has a copy or a twin"
                    : "it has backups of several clusters",
                isOneCluster ? "" : " or --cluster-id ID",
                list()));
  }

  /// A line for each timeline, each after a line break.
  String list() {
    return timelines.stream().map(each -> "\n  " + each.candidate()).collect(Collectors.joining());
  }
}
