package sampo.monitoring.insight;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/// The heaviest causes of load stay in a small table, however many others there are.
final class HeavyHittersTest {

  private final HeavyHitters<Integer, Work> table = new HeavyHitters<>(Work::new);

  @Test
  void aCauseWithTwoPercentIsFoundAmongManyThousand() {
    var random = new SplittableRandom(7);
    int heavy = 0;
    for (int i = 0; i < 200_000; i++) {
      boolean isHeavy = random.nextInt(50) == 0;
      heavy += isHeavy ? 1 : 0;
      table.of(isHeavy ? -1 : random.nextInt(1_000_000)).add(true, false, 0, 0, 0);
    }
    var first = table.heaviest(1).getFirst();
    assertThat(first.getKey()).isEqualTo(-1);
    assertThat(first.getValue().writes()).isBetween((long) (0.9 * heavy), (long) heavy);
    assertThat(table.heaviest(Integer.MAX_VALUE)).hasSizeLessThanOrEqualTo(256);
  }

  @Test
  void aConstantLoadSettlesAtThatOfAMinuteAndIsForgottenAfterItsEnd() {
    for (int step = 0; step < 100; step++) {
      for (int i = 0; i < 10 * Insight.STEP.toSeconds(); i++) {
        table.of(1).add(false, false, 0, 0, 0);
      }
      table.decay();
    }
    assertThat(table.heaviest(1).getFirst().getValue().reads()).isBetween(450L, 600L);
    for (int step = 0; step < 100; step++) {
      table.decay();
    }
    assertThat(table.heaviest(1)).isEmpty();
  }

  @Test
  void oneConnectionIsNamedOnlyIfItCausesMostOfTheLoad() {
    var work = table.of(1);
    for (int i = 0; i < 1000; i++) {
      work.add(false, false, 0, 0, 0);
      work.by(i % 10 == 0 ? i : 4711, 0);
    }
    assertThat(work.connection()).isEqualTo(4711);
    var shared = table.of(2);
    for (int i = 0; i < 1000; i++) {
      shared.add(false, false, 0, 0, 0);
      shared.by(i % 3, 0);
    }
    assertThat(shared.connection()).isZero();
  }
}
