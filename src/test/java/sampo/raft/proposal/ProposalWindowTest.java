package sampo.raft.proposal;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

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
  void staysSmallAfterAFewSlowRounds() {
    rounds(1, Duration.ofMillis(2));
    rounds(4, Duration.ofMillis(110));
    assertThat(rounds(1, Duration.ofMillis(2))).isEqualTo(MINIMUM);
    assertThat(rounds(4, Duration.ofMillis(110))).isEqualTo(MINIMUM);
  }
}
