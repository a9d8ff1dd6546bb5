package sampo.monitoring.insight;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.IntCountsHistogram;

/// The number and the duration of the requests of one kind, in steps, for the last minute. Not
/// thread-safe.
final class KindTimes {

  /// The steps that count.
  private static final int STEPS = (int) (60 / Insight.STEP.toSeconds());

  private static final long MAX_MICROS = 60_000_000;

  /// The result is at most 6 % off, and a step needs 1.5 KB.
  private static final int DIGITS = 1;

  private static final class Step {
    final IntCountsHistogram micros = new IntCountsHistogram(MAX_MICROS, DIGITS);
    long errors;
  }

  private final Deque<Step> steps = new ArrayDeque<>();
  private Step now = new Step();

  KindTimes() {
    steps.add(now);
  }

  /// An empty histogram, to add others to.
  static Histogram none() {
    return new Histogram(MAX_MICROS, DIGITS);
  }

  void add(long nanos, boolean failed) {
    now.micros.recordValue(Math.clamp(nanos / 1000, 0, MAX_MICROS));
    now.errors += failed ? 1 : 0;
  }

  /// Begins the next step. The oldest one is used again.
  void next() {
    now = steps.size() < STEPS ? new Step() : steps.removeFirst();
    now.micros.reset();
    now.errors = 0;
    steps.add(now);
  }

  /// The durations of the current step.
  IntCountsHistogram latest() {
    return now.micros;
  }

  /// All durations of the last minute.
  Histogram lastMinute() {
    var all = none();
    steps.forEach(step -> all.add(step.micros));
    return all;
  }

  /// The time that the counts are of, but at least a second.
  ///
  /// @param inStep the time since the current step began
  double seconds(Duration inStep) {
    return Math.max(1, Insight.STEP.multipliedBy(steps.size() - 1L).plus(inStep).toMillis() / 1e3);
  }

  long errors() {
    return steps.stream().mapToLong(step -> step.errors).sum();
  }
}
