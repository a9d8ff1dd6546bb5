package sampo.client.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import java.time.Duration;
import java.util.TreeMap;
import org.apache.pekko.actor.Cancellable;
import org.junit.jupiter.api.Test;

/// The silence of a call, in virtual time.
final class SentCallTest {

  private final TreeMap<Long, Runnable> timers = new TreeMap<>();
  private long now;
  private long givenUpAt;

  private Cancellable after(Duration delay, Runnable step) {
    timers.put(now + delay.toNanos(), step);
    return Cancellable.alreadyCancelled();
  }

  private void advanceTo(long time) {
    while (!timers.isEmpty() && timers.firstKey() <= time) {
      now = timers.firstKey();
      timers.pollFirstEntry().getValue().run();
    }
    now = time;
  }

  @Test
  void aCallIsGivenUpOnlyWhenItsBytesHaveStopped() {
    var call = new SentCall(() -> now, this::after);
    var info = ClientStreamTracer.StreamInfo.newBuilder().build();
    var stream = call.newClientStreamTracer(info, new Metadata());
    call.whenSilent(Duration.ofNanos(3), () -> givenUpAt = now);
    for (long time = 2; time <= 20; time += 2) {
      advanceTo(time);
      stream.inboundWireSize(1);
    }
    advanceTo(100);
    assertThat(givenUpAt).isEqualTo(23);
  }
}
