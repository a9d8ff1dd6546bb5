package sampo.backup.archive;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import sampo.backup.destination.AccessFailure;
import sampo.backup.destination.Destination;
import sampo.history.HistoryException;
import sampo.history.Moment;
import sampo.history.RevisionFinder;
import sampo.history.TimeMark;

/// The times of the revisions of a chain. The names of the segments tell which few must be read.
record ChainTimes(Destination destination, Chain chain) {

  /// The distance from a time within which a step of the clock is looked for.
  private static final long STEP_MILLIS = 3_600_000;

  /// The revision at a time; empty if the chain does not cover it.
  ///
  /// @param millis the time of `moment`
  /// @throws HistoryException if the time is ambiguous, or that of revisions without times
  OptionalLong revisionAt(Moment moment, long millis, Instant now) throws IOException {
    List<Segment> timed = chain.segments().stream().filter(Segment::hasTimes).toList();
    int firstLater = timed.size();
    int lastEarlier = -1;
    for (int i = 0; i < timed.size(); i++) {
      firstLater = timed.get(i).latest() > millis ? Math.min(firstLater, i) : firstLater;
      lastEarlier = timed.get(i).earliest() <= millis ? i : lastEarlier;
    }
    if (firstLater == timed.size() && millis > chain.lastMillis()) {
      return OptionalLong.empty();
    }
    var marks = new ArrayList<TimeMark>();
    if (lastEarlier < 0) {
      // No revision of the chain is that old, so only a backup can tell where the store was.
      var before = chain.backups().stream().filter(each -> each.millis() <= millis).findFirst();
      if (before.isEmpty()) {
        return OptionalLong.empty();
      }
      long revision = before.get().revision();
      marks.add(new TimeMark(revision, revision, millis, millis, ""));
    }
    // If the clock has shown the time twice, the marks on both sides of each place are needed.
    int around = firstLater < lastEarlier ? 1 : 0;
    int from = Math.max(0, Math.min(firstLater, lastEarlier) - around);
    int to = Math.min(timed.size(), Math.max(firstLater, lastEarlier) + 1 + around);
    marks.addAll(marksAround(timed, from, to, moment, millis));
    long revision = RevisionFinder.of(marks, newestOf(marks, timed)).revisionAt(moment, now);
    // A chain can begin within the second of a mark.
    return OptionalLong.of(revision).stream().filter(r -> r >= chain.start().revision()).findAny();
  }

  /// The revision at which some marks end. Segments that were not read do not lack their times.
  private long newestOf(List<TimeMark> marks, List<Segment> timed) {
    return !marks.isEmpty()
            && !timed.isEmpty()
            && marks.getLast().last() <= timed.getLast().from().revision()
        ? marks.getLast().last()
        : chain.end().revision();
  }

  /// The marks of the segments from `from` to before `to`, and of those whose measured steps
  /// matter, which names do not show: the steps near a time, and all since an age.
  private List<TimeMark> marksAround(
      List<Segment> timed, int from, int to, Moment moment, long millis) throws IOException {
    List<TimeMark> needed = marks(timed.subList(from, to));
    if (needed.stream().allMatch(mark -> mark.clock() == 0)) {
      return needed;
    }
    int first = from;
    int end = moment instanceof Moment.Ago ? timed.size() : to;
    while (first > 0 && timed.get(first).earliest() > millis - STEP_MILLIS) {
      first--;
    }
    while (end < timed.size() && timed.get(end - 1).latest() < millis + STEP_MILLIS) {
      end++;
    }
    try {
      return marks(timed.subList(first, end));
    } catch (IOException unreadable) {
      if (AccessFailure.isCauseOf(unreadable)) {
        throw unreadable;
      }
      // A corrupt segment that the state does not need must not prevent its restore.
      return needed;
    }
  }

  /// The marks of segments, in order and without overlap.
  List<TimeMark> marks(List<Segment> segments) throws IOException {
    var marks = new ArrayList<TimeMark>();
    try (var items = new SegmentStream(destination, chain.owner(), segments)) {
      for (var item = items.next(); item != null; item = items.next()) {
        if (item instanceof SegmentReader.Mark(TimeMark mark)) {
          append(marks, mark);
        }
      }
    }
    return marks;
  }

  /// Appends a mark. One that has grown since the last segment replaces its earlier copy.
  static void append(List<TimeMark> marks, TimeMark mark) {
    while (!marks.isEmpty() && marks.getLast().last() > mark.after()) {
      marks.removeLast();
    }
    marks.add(mark);
  }
}
