package sampo.datadir;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// A member stops for a broken disk, and not for its age.
final class RepairLimitTest {

  @Test
  void onlyTheFourthRepairWithinAWeekIsRejected() {
    var limit = new RepairLimit();
    var days = Stream.of(0, 1, 2, 100, 101, 102, 106);
    assertThat(days.filter(day -> !limit.tryAcquire(TimeUnit.DAYS.toNanos(day))))
        .containsExactly(106);
  }
}
