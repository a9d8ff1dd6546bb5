package sampo.util;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.math.BigInteger;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class DoublingBackoffTest {

  @Test
  void intervalsDoubleUpToTheLimit() {
    var backoff = new DoublingBackoff(50, 300);
    assertThat(IntStream.range(0, 5).mapToLong(backoff::at))
        .containsExactly(50L, 100L, 200L, 300L, 300L);
    assertThat(LongStream.iterate(0, backoff::after).limit(6))
        .containsExactly(0L, 50L, 100L, 200L, 300L, 300L);
  }

  @Test
  void anyIntervalIsDoubledWithinTheBounds() {
    var backoff = new DoublingBackoff(50, 300);
    assertThat(LongStream.of(10, 70, 1000, Long.MAX_VALUE).map(backoff::after))
        .containsExactly(50L, 140L, 300L, 300L);
  }

  /// The values include zero, and a first interval above the limit.
  @Test
  void noNumberOfRetriesOverflows() {
    long[] values = {0, 1, 3, 1000, Long.MAX_VALUE / 2, Long.MAX_VALUE / 2 + 1, Long.MAX_VALUE};
    for (long first : values) {
      for (long limit : values) {
        var backoff = new DoublingBackoff(first, limit);
        long interval = 0;
        for (int doublings = 0; doublings < 130; doublings++) {
          var exact = BigInteger.valueOf(first).shiftLeft(doublings).min(BigInteger.valueOf(limit));
          interval = backoff.after(interval);
          assertThat(new long[] {interval, backoff.at(doublings)})
              .as("%s, doubled %d times", backoff, doublings)
              .containsOnly(exact.longValueExact());
        }
        assertThat(backoff.at(Integer.MAX_VALUE)).isEqualTo(interval);
      }
    }
  }

  @Test
  void negativeValuesAreRejected() {
    assertThatIllegalArgumentException().isThrownBy(() -> new DoublingBackoff(-1, 1));
    assertThatIllegalArgumentException().isThrownBy(() -> new DoublingBackoff(1, -1));
  }
}
