package sampo.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sampo.fixture.ManualTime;

/// Rare checks do not depend on the age of the process.
final class DurableIntervalTest {

  private static final Duration WEEK = Duration.ofDays(7);

  @TempDir private Path directory;

  private ManualTime time = new ManualTime();
  private int runs;

  private DurableInterval start() {
    return new DurableInterval(directory.resolve("last"), WEEK, time);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aWeeklyTaskRunsWeeklyAlsoWithDailyRestarts(boolean restarts) throws InterruptedException {
    var interval = start();
    for (int day = 1; day <= 30; day++) {
      time.advance(Duration.ofDays(1));
      interval = restarts ? start() : interval;
      interval.runIfDue(() -> runs++);
      assertThat(runs).isEqualTo(day / 7);
    }
  }

  @Test
  void anInterruptedTaskStaysDue() throws InterruptedException {
    var interval = start();
    time.advance(WEEK);
    assertThatThrownBy(() ->
            interval.runIfDue(() -> {
              throw new InterruptedException();
            }))
        .isInstanceOf(InterruptedException.class);
    start().runIfDue(() -> runs++);
    assertThat(runs).isOne();
  }

  @Test
  void aRunInTheFutureDelaysNothing() throws InterruptedException {
    time.advance(Duration.ofDays(1000));
    var _ = start();
    time = new ManualTime();
    start().runIfDue(() -> runs++);
    assertThat(runs).isOne();
  }
}
