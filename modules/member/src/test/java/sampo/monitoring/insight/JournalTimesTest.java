package sampo.monitoring.insight;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/// The write with an entry is found by the index of the entry.
final class JournalTimesTest {

  private final JournalTimes times = new JournalTimes();

  @Test
  void eachEntryBelongsToTheWriteThatHasIt() {
    times.written(3, 1000);
    times.written(5, 2000);
    assertThat(nanos(1)).isEqualTo(1000);
    assertThat(nanos(3)).isEqualTo(1000);
    assertThat(nanos(4)).isEqualTo(2000);
    assertThat(times.of(6)).isSameAs(JournalTimes.Write.UNKNOWN);
  }

  @Test
  void onlyTheLatestWritesAreKnown() {
    for (int i = 1; i <= 10_000; i++) {
      times.written(i, i);
    }
    assertThat(nanos(10_000)).isEqualTo(10_000);
    assertThat(nanos(7000)).isEqualTo(7000);
    assertThat(times.of(1)).isSameAs(JournalTimes.Write.UNKNOWN);
  }

  @Test
  void entriesThatReplaceOthersCount() {
    times.written(9, 1000);
    times.written(4, 2000);
    assertThat(nanos(4)).isEqualTo(2000);
    assertThat(times.of(9)).isSameAs(JournalTimes.Write.UNKNOWN);
  }

  @Test
  void theP99IsThatOfTheWritesSinceTheLastQuestion() {
    for (int i = 0; i < 99; i++) {
      times.written(0, TimeUnit.MILLISECONDS.toNanos(1));
    }
    assertThat(times.takeP99Micros()).isBetween(900L, 1100L);
    times.written(0, TimeUnit.MILLISECONDS.toNanos(300));
    assertThat(times.takeP99Micros()).isBetween(280_000L, 330_000L);
    assertThat(times.takeP99Micros()).isZero();
  }

  private long nanos(long index) {
    var write = times.of(index);
    return write.durable() - write.began();
  }
}
