package sampo.api.grpc.call;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import sampo.fixture.ManualTime;

/// Streams that require a leader end after three ticks without one (etcd: `monitorLeader`).
final class LeaderLossTest {

  private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(1);

  private final ManualTime time = new ManualTime();
  private final AtomicInteger ends = new AtomicInteger();
  private boolean hasLeader = true;
  private final LeaderLoss loss = new LeaderLoss(() -> hasLeader);

  LeaderLossTest() {
    loss.start(time, Runnable::run, ELECTION_TIMEOUT);
  }

  @Test
  void streamsEndAtTheThirdTickWithoutLeader() {
    loss.add(ends::incrementAndGet);
    hasLeader = false;
    time.advance(ELECTION_TIMEOUT);
    time.advance(ELECTION_TIMEOUT);
    assertThat(ends).hasValue(0);
    time.advance(ELECTION_TIMEOUT);
    assertThat(ends).hasValue(1);
  }

  @Test
  void aLeaderResetsTheCount() {
    loss.add(ends::incrementAndGet);
    hasLeader = false;
    time.advance(ELECTION_TIMEOUT);
    time.advance(ELECTION_TIMEOUT);
    hasLeader = true;
    time.advance(ELECTION_TIMEOUT);
    hasLeader = false;
    time.advance(ELECTION_TIMEOUT);
    time.advance(ELECTION_TIMEOUT);
    assertThat(ends).hasValue(0);
  }

  @Test
  void endedStreamsAreRemoved() {
    Runnable end = ends::incrementAndGet;
    loss.add(end);
    loss.remove(end);
    hasLeader = false;
    for (int i = 0; i < 3; i++) {
      time.advance(ELECTION_TIMEOUT);
    }
    assertThat(ends).hasValue(0);
  }
}
