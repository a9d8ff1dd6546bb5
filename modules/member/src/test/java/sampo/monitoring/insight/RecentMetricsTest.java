package sampo.monitoring.insight;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A member keeps one measurement every ten seconds, for an hour.
final class RecentMetricsTest {

  private long seconds;
  private int steps;
  private final RecentMetrics history =
      new RecentMetrics(
          Map.of("keys", () -> 2.0 * seconds),
          () -> steps++,
          () -> TimeUnit.SECONDS.toNanos(seconds),
          () -> TimeUnit.SECONDS.toMillis(seconds));

  private void pass(int upTo) {
    for (; seconds < upTo; seconds++) {
      history.tick();
      history.tick();
    }
  }

  @Test
  void aPointIsTakenEveryTenSeconds() {
    pass(25);
    var hour = history.hour();
    assertThat(hour.series().get("keys")).containsExactly(2, 22, 42);
    assertThat(hour.from()).isEqualTo(1000);
    assertThat(steps).isEqualTo(3);
  }

  @Test
  void pointsOlderThanAnHourAreForgotten() {
    pass(5000);
    var hour = history.hour();
    assertThat(hour.series().get("keys")).hasSize(360).startsWith(2 * 1401).endsWith(2 * 4991);
    assertThat(hour.from()).isEqualTo(1_401_000);
  }

  @Test
  void theGrowthIsKnownAfterFiveMinutes() {
    pass(280);
    assertThat(history.growthPerSecond("keys")).isEmpty();
    pass(380);
    assertThat(history.growthPerSecond("keys")).hasValue(2);
  }

  /// A little is written before and after the burst.
  @ParameterizedTest
  @CsvSource({"20, 10", "400, 10", "400, 120", "100, 900"})
  void aBurstIsNoGrowthOnceItHasEnded(int begins, int lasts) {
    var burst =
        new RecentMetrics(
            Map.of("bytes", () -> seconds + 1e6 * Math.clamp(seconds - begins, 0, lasts)),
            () -> {},
            () -> TimeUnit.SECONDS.toNanos(seconds),
            () -> 0);
    for (seconds = 0; seconds < 2000; seconds++) {
      burst.tick();
      if (lasts <= 120 || seconds > begins + lasts + 70) {
        assertThat(burst.growthPerSecond("bytes").orElse(0)).as("at %d s", seconds).isLessThan(2);
      }
    }
  }

  @Test
  void aMemberThatWasPausedTakesOnePointOnly() {
    pass(12);
    seconds = 1000;
    history.tick();
    history.tick();
    assertThat(history.hour().series().get("keys")).hasSize(3);
  }
}
