package simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Objects;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/// The time in which a cluster replaces a leader that has crashed. It is virtual, so the speed of
/// the machine does not count.
final class FailoverTimeTest {

  private static final int SEEDS = 40;
  private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(1);
  private static final long STEP_NANOS = Duration.ofMillis(10).toNanos();

  private final BehaviorPool behaviors = new BehaviorPool();

  @Test
  void aCrashedLeaderIsReplacedWithinTwoElectionTimeoutsUnlessTheVoteIsSplit() {
    var times = LongStream.range(0, SEEDS).mapToObj(this::timeWithoutLeader).sorted().toList();

    assertThat(times.get(SEEDS * 9 / 10)).isLessThanOrEqualTo(ELECTION_TIMEOUT.multipliedBy(2));
    assertThat(times.getLast()).isLessThanOrEqualTo(ELECTION_TIMEOUT.multipliedBy(4));
  }

  private Duration timeWithoutLeader(long seed) {
    var weather = Weather.calm(3, 1 << 20);
    var cluster = new SimulatedCluster(behaviors, weather, Chance.of(seed), new Trace(false));
    cluster.start();
    cluster.runFor(ELECTION_TIMEOUT.multipliedBy(5).toNanos());
    Objects.requireNonNull(cluster.leader()).crash(false);
    long nanos = 0;
    while (cluster.leader() == null && nanos < ELECTION_TIMEOUT.multipliedBy(10).toNanos()) {
      cluster.runFor(STEP_NANOS);
      nanos += STEP_NANOS;
    }
    return Duration.ofNanos(nanos);
  }
}
