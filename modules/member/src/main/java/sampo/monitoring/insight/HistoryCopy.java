package sampo.monitoring.insight;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;

/// The [RecentMetrics] of another member, assembled from its latest points. It outlives that
/// member, so that an operator sees what led to a failure.
///
/// The copy consists of runs of points without a gap, and has at most the points of one history.
/// Not thread-safe.
public final class HistoryCopy {

  private final List<RecentMetrics.Hour> runs = new ArrayList<>();

  /// Adds the latest points of the member. They replace those of the same times.
  public void add(RecentMetrics.Hour latest) {
    if (latest.points() == 0) {
      return;
    }
    var run = runs.isEmpty() ? null : runs.getLast();
    long at = run == null ? -1 : Math.round((latest.from() - run.from()) / (double) millis(run));
    if (run != null && at >= 0 && at <= run.points() && haveSameSeries(run, latest)) {
      runs.set(runs.size() - 1, joined(run, (int) at, latest));
    } else {
      runs.add(latest);
    }
    dropOldest(runs.stream().mapToInt(RecentMetrics.Hour::points).sum() - RecentMetrics.POINTS);
  }

  private static long millis(RecentMetrics.Hour run) {
    return run.stepSeconds() * 1000;
  }

  private static boolean haveSameSeries(RecentMetrics.Hour one, RecentMetrics.Hour other) {
    return one.stepSeconds() == other.stepSeconds()
        && one.series().keySet().equals(other.series().keySet());
  }

  /// The first `kept` points of `run`, followed by `latest`. The time of `latest` counts, so that
  /// the drift of a clock does not add up.
  private static RecentMetrics.Hour joined(
      RecentMetrics.Hour run, int kept, RecentMetrics.Hour latest) {
    var series = new LinkedHashMap<>(run.series());
    latest
        .series()
        .forEach((name, values) -> {
          var all = Arrays.copyOf(series.getOrDefault(name, values), kept + values.length);
          System.arraycopy(values, 0, all, kept, values.length);
          series.put(name, all);
        });
    return new RecentMetrics.Hour(run.stepSeconds(), latest.from() - kept * millis(run), series);
  }

  private void dropOldest(int points) {
    int excess = points;
    while (excess > 0) {
      var oldest = runs.removeFirst();
      excess -= oldest.points();
      if (excess < 0) {
        runs.addFirst(oldest.last(-excess));
      }
    }
  }

  /// The runs, the oldest first.
  public List<RecentMetrics.Hour> runs() {
    return List.copyOf(runs);
  }
}
