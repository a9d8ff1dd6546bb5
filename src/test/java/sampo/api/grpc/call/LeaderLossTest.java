package sampo.api.grpc.call;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/// Streams that require a leader end after three ticks without one (etcd: `monitorLeader`).
final class LeaderLossTest {

  private final AtomicInteger ends = new AtomicInteger();
  private boolean hasLeader = true;
  private final LeaderLoss loss = new LeaderLoss(() -> hasLeader);

  @Test
  void streamsEndAtTheThirdTickWithoutLeader() {
    loss.add(ends::incrementAndGet);
    hasLeader = false;
    loss.tick();
    loss.tick();
    assertThat(ends).hasValue(0);
    loss.tick();
    assertThat(ends).hasValue(1);
  }

  @Test
  void aLeaderResetsTheCount() {
    loss.add(ends::incrementAndGet);
    hasLeader = false;
    loss.tick();
    loss.tick();
    hasLeader = true;
    loss.tick();
    hasLeader = false;
    loss.tick();
    loss.tick();
    assertThat(ends).hasValue(0);
  }

  @Test
  void endedStreamsAreRemoved() {
    Runnable end = ends::incrementAndGet;
    loss.add(end);
    loss.remove(end);
    hasLeader = false;
    for (int i = 0; i < 3; i++) {
      loss.tick();
    }
    assertThat(ends).hasValue(0);
  }
}
