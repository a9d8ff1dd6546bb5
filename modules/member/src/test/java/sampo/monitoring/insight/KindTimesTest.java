package sampo.monitoring.insight;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class KindTimesTest {

  @Test
  void aSteadyLoadHasTheSameRateAtAnyTime() {
    var times = new KindTimes();
    for (int step = 0; step < 20; step++) {
      for (int second = 1; second <= Insight.STEP.toSeconds(); second++) {
        for (int i = 0; i < 7; i++) {
          times.add(1000, false);
        }
        assertThat(Load.Kind.of("Put", times, Duration.ofSeconds(second)).perSecond()).isEqualTo(7);
      }
      times.next();
    }
  }
}
