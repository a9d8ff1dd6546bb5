package sampo.history;

import static sampo.history.WallClock.SKEW_MILLIS;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;

/// Finds the revision that a store had at a time. A time that the clock showed twice, or for which
/// marks are missing, is an error that names the possible revisions.
///
/// The steps of the clock divide the marks into runs, in each of which the times ascend. A step is
/// measured if one process has dated the marks on both sides ([WallClock]). Between two processes
/// only a step back shows, by the order of the times.
///
/// So a clock that is steadily wrong goes unnoticed, and so can a step during a restart or a change
/// of leader, or two steps that cancel out.
public final class RevisionFinder {

  /// A longer interval between the marks of two processes may be the error of one clock.
  private static final long HANDOVER_MILLIS = 60_000;

  /// An age tolerates steps forward of this fraction, such as the short stops of a virtual machine.
  private static final int AGE_PER_STEP = 100;

  private final List<TimeMark> marks;
  private final List<Integer> steps;
  private final long newestRevision;

  /// @param warning for the user; empty unless a wrong clock suggests another revision
  public record Found(long revision, String warning) {}

  /// How certain it is that a clock has shown a time at some place among the marks.
  private enum Evidence {
    /// The clock has skipped the time, or the next mark is dated in the future.
    UNLIKELY,
    UNKNOWN,
    SHOWN
  }

  /// A place of a time: before the mark at `position`, or within it.
  private record Place(int position, Evidence evidence) {}

  /// @param marks in the order of their revisions; only a logarithmic number of them is read
  /// @param steps the ascending positions of the marks that [follow a step][TimeMark#followsStep]
  /// @param newestRevision the revision of the store
  public RevisionFinder(List<TimeMark> marks, List<Integer> steps, long newestRevision) {
    this.marks = marks;
    this.steps = steps;
    this.newestRevision = newestRevision;
  }

  /// @param marks in the order of their revisions
  public static RevisionFinder of(Iterable<TimeMark> marks, long newestRevision) {
    var all = new ArrayList<TimeMark>();
    var steps = new ArrayList<Integer>();
    for (TimeMark mark : marks) {
      if (!all.isEmpty() && mark.followsStep(all.getLast())) {
        steps.add(all.size());
      }
      all.add(mark);
    }
    return new RevisionFinder(all, steps, newestRevision);
  }

  /// As [#find], for a process that has not watched the clock.
  public long revisionAt(Moment moment, Instant now) {
    return find(moment, ClockReading.of(now.toEpochMilli()), 0).revision();
  }

  /// The revision at a moment. It includes no write after that moment, and may lack writes of the
  /// same second.
  ///
  /// @param ownStep the step of the clock of `now` since this process has applied the last mark
  /// @throws HistoryException if the moment is in the future, ambiguous, or not covered by marks
  public Found find(Moment moment, ClockReading now, long ownStep) {
    Found found = find(moment, now);
    if (ownStep != 0 && !marks.isEmpty() && now.stepSince(marks.getLast().end()).isEmpty()) {
      // The leader's clock may have made the same step, which no write has recorded yet.
      ClockReading last = marks.getLast().end();
      var ofLeader = new ClockReading(now.millis(), last.clock(), last.stepped() + ownStep);
      if (find(moment, ofLeader).revision() != found.revision()) {
        throw unsteady(marks.getLast());
      }
    }
    return found;
  }

  private Found find(Moment moment, ClockReading now) {
    return switch (moment) {
      case Moment.Revision(long revision) when revision > newestRevision ->
          throw HistoryException.futureRevision(revision, newestRevision);
      case Moment.Revision(long revision) -> new Found(revision, "");
      case Moment.At(Instant time) when time.isAfter(now.time().plusMillis(SKEW_MILLIS)) ->
          throw new HistoryException(
              "%s is in the future: it is %s"
                  .formatted(Times.format(time), Times.format(now.time())));
      case Moment _ when marks.isEmpty() ->
          throw HistoryException.tooOld("no times of revisions are recorded. Give a revision");
      case Moment.At(Instant time) -> at(time, now);
      case Moment.Ago(var age) -> new Found(ago(age, now), "");
    };
  }

  private int begin(int run) {
    return run == 0 ? 0 : steps.get(run - 1);
  }

  private int end(int run) {
    return run == steps.size() ? marks.size() : steps.get(run);
  }

  /// Walks back through the runs, and converts the wanted time to the clock of each.
  private long ago(Duration age, ClockReading now) {
    long millis = now.millis() - age.toMillis();
    ClockReading next = now;
    for (int run = steps.size(); ; run--) {
      TimeMark last = marks.get(end(run) - 1);
      OptionalLong measured = next.stepSince(last.end());
      long step = measured.orElse(0);
      // A step forward may also be time that has passed while the machine was suspended.
      if (measured.isEmpty()
          ? last.lastMillis() - next.millis() > SKEW_MILLIS
          : step > age.toMillis() / AGE_PER_STEP && millis - step < last.lastMillis()) {
        throw unsteady(last);
      }
      millis -= Math.min(0, step);
      next = marks.get(begin(run)).start();
      if (run == 0 || millis >= next.millis()) {
        return revisionBefore(firstLater(millis, run), Instant.ofEpochMilli(millis));
      }
    }
  }

  private static HistoryException unsteady(TimeMark last) {
    return new HistoryException(
        ("the age is ambiguous: revision %d was written at %s, and a clock has stepped since. Give"
                + " a time or a revision")
            .formatted(last.last(), Times.format(last.time())));
  }

  /// Chooses the place with the best evidence. A later place counts unless it is unlikely, because
  /// an undo to the earlier one would discard more.
  private Found at(Instant time, ClockReading now) {
    var places = new ArrayList<Place>();
    for (int run = 0; run <= steps.size(); run++) {
      addPlaces(time.toEpochMilli(), run, now, places);
    }
    Place best = places.stream().max(Comparator.comparing(Place::evidence)).orElseThrow();
    long revision = revisionAfter(best.position());
    String warning = "";
    for (Place other : places) {
      long alternative = revisionAfter(other.position());
      if (alternative == revision) {
        continue;
      }
      if (other.evidence() == best.evidence()
          || (other.evidence() == Evidence.UNKNOWN && alternative > revision)) {
        throw new HistoryException(
            ("%s is ambiguous, because the leader's clock has stepped back: it may mean revision %d"
                    + " or %d. Give a revision")
                .formatted(
                    Times.format(time),
                    Math.min(revision, alternative),
                    Math.max(revision, alternative)));
      }
      warning =
          "a wrong clock has skipped this time after revision %d. That is taken to be its error."
              .formatted(alternative);
    }
    return new Found(revisionBefore(best.position(), time), warning);
  }

  /// Adds the places of a time within a run, and between the run and the next one or the present.
  private void addPlaces(long millis, int run, ClockReading now, List<Place> places) {
    int later = firstLater(millis, run);
    int end = end(run);
    ClockReading last = marks.get(end - 1).end();
    boolean isNewest = end == marks.size();
    ClockReading next = isNewest ? now : marks.get(end).start();
    long until = isNewest ? Long.MAX_VALUE : next.millis();
    OptionalLong measured = next.stepSince(last);
    if (later < end && (run == 0 || marks.get(begin(run)).firstMillis() <= millis)) {
      Evidence evidence = evidence(later, millis, now);
      places.add(new Place(later, evidence));
      // Marks of a clock that was ahead can have been written before the time or after it.
      if (evidence != Evidence.SHOWN
          && measured.isEmpty()
          && millis < next.millis()
          && next.millis() + SKEW_MILLIS < marks.get(later).firstMillis()) {
        places.add(new Place(end, evidence));
      }
    }
    // The step was somewhere between both readings, so either setting may have shown the time.
    long step = measured.orElse(0);
    if ((last.millis() <= millis && millis < next.millis() - step)
        || (last.millis() + step <= millis && millis < until)) {
      places.add(new Place(end, Evidence.SHOWN));
    } else if (last.millis() <= millis && millis < until) {
      places.add(new Place(end, Evidence.UNLIKELY));
    }
  }

  /// The evidence for a time within a run, before the end of the mark at `position`.
  private Evidence evidence(int position, long millis, ClockReading now) {
    ClockReading next = marks.get(position).start();
    if (next.millis() <= millis) {
      return Evidence.SHOWN;
    }
    if (position > 0) {
      ClockReading last = marks.get(position - 1).end();
      if (next.stepSince(last).isPresent() || next.millis() - last.millis() <= HANDOVER_MILLIS) {
        return Evidence.SHOWN;
      }
    }
    return next.millis() > now.millis() + SKEW_MILLIS ? Evidence.UNLIKELY : Evidence.UNKNOWN;
  }

  /// The position of the first mark of a run that ends after a time; else the end of the run.
  private int firstLater(long millis, int run) {
    int low = begin(run);
    int high = end(run);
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

  /// The revision that the mark at `position` comes after.
  private long revisionAfter(int position) {
    return position == marks.size() ? newestRevision : marks.get(position).after();
  }

  /// The revision at `time`, which the mark at `position` is the first to end after.
  private long revisionBefore(int position, Instant time) {
    long next = revisionAfter(position);
    if (position < marks.size() && !marks.get(position).time().isAfter(time)) {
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
