package sampo.history;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/// Finds the revision that a store had at a time. It never guesses: a time that the clock showed
/// twice, or for which marks are missing, is an error that names the possible revisions.
public final class Timeline {

  /// The difference between clocks that does not count as a step, in milliseconds.
  private static final long SKEW_MILLIS = 2000;

  private final List<TimeMark> marks;
  private final List<Integer> steps;
  private final long newestRevision;

  /// @param marks in the order of their revisions; only a logarithmic number of them is read
  /// @param steps the ascending positions of the marks that are earlier than their predecessor
  /// @param newestRevision the revision of the store
  public Timeline(List<TimeMark> marks, List<Integer> steps, long newestRevision) {
    this.marks = marks;
    this.steps = steps;
    this.newestRevision = newestRevision;
  }

  /// @param marks in the order of their revisions
  public static Timeline of(Iterable<TimeMark> marks, long newestRevision) {
    var all = new ArrayList<TimeMark>();
    var steps = new ArrayList<Integer>();
    for (TimeMark mark : marks) {
      if (!all.isEmpty() && mark.firstMillis() < all.getLast().lastMillis()) {
        steps.add(all.size());
      }
      all.add(mark);
    }
    return new Timeline(all, steps, newestRevision);
  }

  /// The revision at a moment. It includes no write after that moment, and may lack writes of the
  /// same second.
  ///
  /// @throws HistoryException if the moment is in the future, ambiguous, or not covered by marks
  public long revisionAt(Moment moment, Instant now) {
    return switch (moment) {
      case Moment.Revision(long revision) when revision > newestRevision ->
          throw new HistoryException(
              "revision %d is in the future: the newest is %d".formatted(revision, newestRevision));
      case Moment.Revision(long revision) -> revision;
      case Moment.At(Instant time) when time.isAfter(now.plusMillis(SKEW_MILLIS)) ->
          throw new HistoryException(
              "%s is in the future: it is %s".formatted(Times.format(time), Times.format(now)));
      case Moment.At(Instant time) -> revisionAt(time, 0);
      case Moment.Ago(var age) -> revisionAt(now.minus(age), steadySince(now.minus(age), now));
    };
  }

  /// The position of the first mark since which the clock has measured ages correctly.
  private int steadySince(Instant time, Instant now) {
    if (!marks.isEmpty() && marks.getLast().lastMillis() > now.toEpochMilli() + SKEW_MILLIS) {
      throw unsteady(marks.getLast());
    }
    for (int step : steps.reversed()) {
      TimeMark mark = marks.get(step);
      if (marks.get(step - 1).lastMillis() - mark.firstMillis() > SKEW_MILLIS) {
        if (time.isBefore(mark.time())) {
          throw unsteady(marks.get(step - 1));
        }
        return step;
      }
    }
    return 0;
  }

  private static HistoryException unsteady(TimeMark last) {
    return new HistoryException(
        ("the age is ambiguous: revision %d was written at %s, and a clock has shown an earlier"
                + " time since. Give a time or a revision")
            .formatted(last.last(), Times.format(last.time())));
  }

  /// Searches the marks from the position `from` on, which is 0 or a step.
  private long revisionAt(Instant time, int from) {
    long millis = time.toEpochMilli();
    int firstLater = marks.size();
    int afterLastEarlier = from;
    for (int run = steps.indexOf(from) + 1; run <= steps.size(); run++) {
      int begin = run == 0 ? 0 : steps.get(run - 1);
      int end = run == steps.size() ? marks.size() : steps.get(run);
      int later = firstLater(millis, begin, end);
      firstLater = later < end ? Math.min(firstLater, later) : firstLater;
      afterLastEarlier = later > begin ? later : afterLastEarlier;
    }
    if (firstLater < afterLastEarlier) {
      throw new HistoryException(
          ("%s is ambiguous, because the leader's clock has stepped back: it may mean revision %d"
                  + " or %d. Give a revision")
              .formatted(
                  Times.format(time),
                  marks.get(firstLater).after(),
                  marks.get(afterLastEarlier - 1).last()));
    }
    return revisionBefore(firstLater, time);
  }

  private int firstLater(long millis, int begin, int end) {
    int low = begin;
    int high = end;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (marks.get(middle).lastMillis() > millis) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return low;
  }

  /// The revision at `time`, which the mark at `position` is the first to end after.
  private long revisionBefore(int position, Instant time) {
    if (marks.isEmpty()) {
      throw HistoryException.tooOld("no times of revisions are recorded. Give a revision");
    }
    boolean isEnd = position == marks.size();
    long next = isEnd ? newestRevision : marks.get(position).after();
    if (!isEnd && !marks.get(position).time().isAfter(time)) {
      return next;
    }
    if (position == 0) {
      throw HistoryException.tooOld(
          "%s is older than the recorded times, which begin at %s with revision %d"
              .formatted(Times.format(time), Times.format(marks.getFirst().time()), next));
    }
    long known = marks.get(position - 1).last();
    if (next > known) {
      throw HistoryException.tooOld(
          ("the revision of %s is between %d and %d, whose times are not recorded, as under a"
                  + " leader of an older release. Give a revision")
              .formatted(Times.format(time), known, next));
    }
    return known;
  }
}
