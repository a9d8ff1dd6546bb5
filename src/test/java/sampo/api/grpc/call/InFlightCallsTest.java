package sampo.api.grpc.call;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class InFlightCallsTest {

  @Test
  void aPauseOfTheMemberDoesNotEndTheWaitForACall() throws InterruptedException {
    var inFlight = new InFlightCalls();
    inFlight.begin();
    var polls = new AtomicInteger();
    inFlight.await(
        () -> {
          if (polls.incrementAndGet() == 1) {
            Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(1100));
          }
          return polls.get() == 5;
        },
        System.nanoTime() + Duration.ofMinutes(5).toNanos());
    assertThat(polls).hasValue(5);
  }
}
