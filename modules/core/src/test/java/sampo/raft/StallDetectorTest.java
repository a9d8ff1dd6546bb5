package sampo.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class StallDetectorTest {

  private final StallDetector detector = new StallDetector();

  @ParameterizedTest
  @CsvSource({"0, 10", "160000, 20"})
  void aStallLastsAfterTenChecksAndTheTimeOfItsBytes(long awaitedBytes, int checks) {
    assertThat(IntStream.range(0, checks)).noneMatch(_ -> detector.lasts(5, 6, awaitedBytes));
    assertThat(detector.lasts(5, 6, awaitedBytes)).isTrue();
  }

  @Test
  void anIdleLeaderHasNoStall() {
    assertThat(IntStream.range(0, 50)).noneMatch(_ -> detector.lasts(5, 5, 0));
  }

  @Test
  void aQuorumThatIsBehindButAdvancesIsNoStall() {
    assertThat(IntStream.range(0, 50)).noneMatch(check -> detector.lasts(check / 9, 1000, 0));
  }
}
