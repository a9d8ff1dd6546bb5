package sampo.monitoring.insight;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class HistoryCopyTest {

  private final HistoryCopy copy = new HistoryCopy();

  /// The points from `first` to `last`, whose values are their numbers.
  private static RecentMetrics.Hour points(int first, int last, long lateMillis) {
    var values = IntStream.rangeClosed(first, last).asDoubleStream().toArray();
    return new RecentMetrics.Hour(10, first * 10_000L + lateMillis, Map.of("keys", values));
  }

  private static double[] keys(RecentMetrics.Hour run) {
    return run.series().get("keys");
  }

  @Test
  void overlappingResponsesBecomeTheLastHourDespiteLossesAndADriftingClock() {
    var random = new Random(1);
    for (int last = 0; last < 1000; last += 1 + random.nextInt(4)) {
      copy.add(points(0, last, last * 20L + random.nextInt(600)).last(4));
      assertThat(copy.runs()).hasSize(1);
      assertThat(keys(copy.runs().getFirst())).isEqualTo(keys(points(0, last, 0).last(360)));
    }
  }

  @Test
  void thePointsBeforeAGapStayUntilAnHourOfOthersHasFollowed() {
    copy.add(points(0, 3, 0));
    copy.add(points(9, 8, 0));
    copy.add(points(20, 21, 0));
    assertThat(copy.runs()).extracting(RecentMetrics.Hour::from).containsExactly(0L, 200_000L);
    copy.add(points(20, 378, 0));
    assertThat(copy.runs()).extracting(RecentMetrics.Hour::from).containsExactly(30_000L, 200_000L);
    copy.add(points(378, 379, 0));
    assertThat(copy.runs()).extracting(RecentMetrics.Hour::from).containsExactly(200_000L);
  }

  @Test
  void aReleaseWithOtherSeriesBeginsANewRun() {
    copy.add(points(0, 3, 0));
    copy.add(new RecentMetrics.Hour(10, 40_000, Map.of("other", new double[] {1})));
    assertThat(copy.runs()).hasSize(2);
  }
}
