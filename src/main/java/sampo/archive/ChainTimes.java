package sampo.archive;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import sampo.destination.Destination;
import sampo.history.HistoryException;
import sampo.history.Moment;
import sampo.history.TimeMark;
import sampo.history.Timeline;

/// The times of the revisions of a chain. The names of the segments tell which few must be read.
record ChainTimes(Destination destination, Chain chain) {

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
    int from = Math.max(0, Math.min(firstLater, lastEarlier));
    int to = Math.min(timed.size(), Math.max(firstLater, lastEarlier) + 1);
    marks.addAll(marks(timed.subList(from, to)));
    long revision = Timeline.of(marks, chain.end().revision()).revisionAt(moment, now);
    // A chain can begin within the second of a mark.
    return OptionalLong.of(revision).stream().filter(r -> r >= chain.start().revision()).findAny();
  }

  /// The marks of segments, in order and without overlap.
  List<TimeMark> marks(List<Segment> segments) throws IOException {
    var marks = new ArrayList<TimeMark>();
    for (Segment segment : segments) {
      try (var reader = SegmentReader.open(destination, chain.owner(), segment)) {
        while (reader.next() instanceof SegmentReader.Mark(TimeMark mark)) {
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
