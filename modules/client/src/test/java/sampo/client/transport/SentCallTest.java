package sampo.client.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import sampo.fixture.ManualTime;

/// The silence of a call, in virtual time.
final class SentCallTest {

  private final ManualTime time = new ManualTime();
  private final long start = time.nanoTime();
  private long givenUpAt;

  @Test
  void aCallIsGivenUpOnlyWhenItsBytesHaveStopped() {
    var call = new SentCall(time, Runnable::run);
    var info = ClientStreamTracer.StreamInfo.newBuilder().build();
    var stream = call.newClientStreamTracer(info, new Metadata());
    call.whenSilent(Duration.ofNanos(3), () -> givenUpAt = time.nanoTime() - start);
    for (int i = 0; i < 10; i++) {
      time.advance(Duration.ofNanos(2));
      stream.inboundWireSize(1);
    }
    time.advance(Duration.ofNanos(100));
    assertThat(givenUpAt).isEqualTo(23);
  }
}
