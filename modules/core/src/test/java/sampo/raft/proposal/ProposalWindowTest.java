package sampo.raft.proposal;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ProposalWindowTest {

  private static final int MINIMUM = 8;

  private final ProposalWindow window = new ProposalWindow(MINIMUM);

  /// Fills the window and applies its proposals, several times.
  ///
  /// @return the size of the last window
  private int rounds(int count, Duration latency) {
    int size = 0;
    for (int round = 0; round < count; round++) {
      long last = 0;
      for (size = 0; window.fits(1); size++) {
        last = window.send(1);
      }
      window.applied(last, latency.toNanos(), true);
    }
    return size;
  }

  @Test
  void opensSoonAfterTheLeaderHasMovedFarAway() {
    rounds(1, Duration.ofMillis(2));
    assertThat(rounds(12, Duration.ofMillis(110))).isGreaterThanOrEqualTo(16 * MINIMUM);
  }

  @Test
  void oneRoundAfterEach64ProbesWithTheMinimum() {
    var latency = Duration.ofMillis(2);
    for (int probe = 0; probe < 3; probe++) {
      assertThat(rounds(1, latency)).isEqualTo(MINIMUM);
      assertThat(rounds(64, latency)).isEqualTo(128 * MINIMUM);
    }
  }

  /// The window keeps its size only at twice the base latency, which is 10 ms before the probe.
  @ParameterizedTest
  @CsvSource({"5, 5", "15, 15", "1000, 20"})
  void aProbeSetsTheBaseLatencyButAtMostDoublesIt(int probeMillis, int baseMillis) {
    rounds(5, Duration.ofMillis(10));
    int steady = rounds(60, Duration.ofMillis(20));
    assertThat(steady).isStrictlyBetween(MINIMUM, 128 * MINIMUM);
    rounds(1, Duration.ofMillis(probeMillis));
    assertThat(rounds(5, Duration.ofMillis(2L * baseMillis))).isEqualTo(steady);
  }

  @Test
  void staysSmallAfterAFewSlowRounds() {
    rounds(1, Duration.ofMillis(2));
    rounds(4, Duration.ofMillis(110));
    assertThat(rounds(1, Duration.ofMillis(2))).isEqualTo(MINIMUM);
    assertThat(rounds(4, Duration.ofMillis(110))).isEqualTo(MINIMUM);
  }
}
