package sampo.monitoring.insight;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.concurrent.TimeUnit;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/// The last hour of a member: one measurement of each series every ten seconds. A series needs 3
/// KB.
///
/// Thread-safe. [#tick] must be called regularly by one thread.
public final class RecentMetrics {

  static final int POINTS = (int) (TimeUnit.HOURS.toSeconds(1) / Insight.STEP.toSeconds());

  /// A growth is measured over ten minutes, and not before five are over.
  private static final int GROWTH_POINTS = 61;

  private static final int MIN_POINTS = 31;

  /// The intervals into which that time is divided.
  private static final int INTERVALS = 5;

  private static final int MINUTE_STEPS = 6;

  /// The time until the first point, in which a member has more important things to do.
  private static final Duration FIRST = Duration.ofSeconds(1);

  private final Runnable endOfStep;
  private final Map<String, DoubleSupplier> measured;
  private final LongSupplier nanoTime;
  private final LongSupplier millis;
  private final Deque<double[]> points = new ArrayDeque<>();
  private long nextStep;
  private long last;

  /// The answer of `GET /dashboard/api/history`.
  ///
  /// @param from the time of the first point, in milliseconds since 1970
  /// @param series the values by name, all of the same number, the oldest first
  public record Hour(long stepSeconds, long from, Map<String, double[]> series) {

    /// The number of values in each series.
    int points() {
      return series.values().stream().mapToInt(values -> values.length).min().orElse(0);
    }

    /// The latest points.
    public Hour last(int most) {
      int dropped = Math.max(0, points() - most);
      var kept = new LinkedHashMap<>(series);
      kept.replaceAll((_, values) -> Arrays.copyOfRange(values, dropped, values.length));
      return new Hour(stepSeconds, from + dropped * stepSeconds * 1000, kept);
    }
  }

  /// @param measured the series, each with what measures it now
  /// @param endOfStep called after each measurement
  /// @param nanoTime the clock, as [System#nanoTime]
  /// @param millis the clock, as [System#currentTimeMillis]
  public RecentMetrics(
      Map<String, DoubleSupplier> measured,
      Runnable endOfStep,
      LongSupplier nanoTime,
      LongSupplier millis) {
    this.endOfStep = endOfStep;
    this.measured = new LinkedHashMap<>(measured);
    this.nanoTime = nanoTime;
    this.millis = millis;
    this.nextStep = nanoTime.getAsLong() + FIRST.toNanos();
  }

  /// Takes the next point if it is due.
  public void tick() {
    long now = nanoTime.getAsLong();
    if (now - nextStep < 0) {
      return;
    }
    nextStep += Insight.STEP.toNanos();
    if (now - nextStep >= 0) {
      nextStep = now + Insight.STEP.toNanos(); // The process was paused.
    }
    var point = measured.values().stream().mapToDouble(DoubleSupplier::getAsDouble).toArray();
    endOfStep.run();
    synchronized (this) {
      points.add(point);
      last = millis.getAsLong();
      if (points.size() > POINTS) {
        points.remove();
      }
    }
  }

  /// The latest values of a series, the oldest first.
  public synchronized double[] latest(String name, int most) {
    int column = List.copyOf(measured.keySet()).indexOf(name);
    return points.stream()
        .skip(Math.max(0, points.size() - most))
        .mapToDouble(point -> point[column])
        .toArray();
  }

  /// By how much a series grows steadily, per second; empty if it is too young. This is the least
  /// of its growth in the whole time, in the last minute, and in each interval but one, in which a
  /// compaction may have run. So a burst is no growth.
  public OptionalDouble growthPerSecond(String name) {
    var values = latest(name, GROWTH_POINTS);
    if (values.length < MIN_POINTS) {
      return OptionalDouble.empty();
    }
    int end = values.length - 1;
    var intervals =
        IntStream.range(0, INTERVALS)
            .mapToDouble(i -> growth(values, i * end / INTERVALS, (i + 1) * end / INTERVALS))
            .sorted()
            .toArray();
    return DoubleStream.of(
            growth(values, 0, end), growth(values, end - MINUTE_STEPS, end), intervals[1])
        .min();
  }

  private static double growth(double[] values, int from, int to) {
    return (values[to] - values[from]) / ((to - from) * Insight.STEP.toSeconds());
  }

  /// The points so far.
  public synchronized Hour hour() {
    var series = new LinkedHashMap<String, double[]>();
    int column = 0;
    for (var name : measured.keySet()) {
      int at = column++;
      series.put(name, points.stream().mapToDouble(point -> point[at]).toArray());
    }
    long first = last - Math.max(0, points.size() - 1) * Insight.STEP.toMillis();
    return new Hour(Insight.STEP.toSeconds(), first, series);
  }
}
