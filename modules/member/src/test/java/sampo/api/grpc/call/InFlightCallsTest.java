package sampo.api.grpc.call;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import sampo.fixture.ManualTime;

final class InFlightCallsTest {

  private static final Duration GRACE = Duration.ofSeconds(30);

  private final ManualTime time = new ManualTime();
  private final InFlightCalls inFlight = new InFlightCalls(time);

  /// A shutdown with one call in flight, whose client never closes its connection.
  private FutureTask<Boolean> shutdown() {
    inFlight.begin();
    var waiting =
        new FutureTask<>(() -> {
          inFlight.await(() -> false, time.nanoTime() + GRACE.toNanos());
          return true;
        });
    time.schedule(Duration.ZERO, Thread::startVirtualThread, waiting);
    time.advance(Duration.ZERO);
    return waiting;
  }

  @Test
  void aPauseOfTheMemberDoesNotEndTheWaitForACall() {
    var waiting = shutdown();
    time.jump(GRACE.dividedBy(2));
    assertThat(waiting).isNotDone();
    time.jump(GRACE.dividedBy(2));
    assertThat(waiting).isDone();
  }

  @Test
  void theWaitEndsASecondAfterTheLastCall() {
    var waiting = shutdown();
    time.jump(Duration.ofSeconds(5));
    inFlight.end();
    time.jump(Duration.ofMillis(990));
    assertThat(waiting).isNotDone();
    time.jump(Duration.ofMillis(10));
    assertThat(waiting).isDone();
  }
}
