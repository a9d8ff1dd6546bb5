package sampo.client.transport;

import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import java.time.Duration;
import java.util.concurrent.Executor;
import sampo.util.time.Time;

/// Follows the bytes of a call: whether it has left this process, and whether its response is
/// arriving. A write that has not left is safe to send again.
final class SentCall extends ClientStreamTracer.Factory {

  private final Time time;
  private final Executor steps;
  private volatile boolean isSent;
  private volatile boolean isOver;
  private volatile Time.Timer timer = () -> {};

  /// The time of the last bytes of the response, or else of the start.
  private volatile long heardNanos;

  SentCall(Time time, Executor steps) {
    this.time = time;
    this.steps = steps;
    this.heardNanos = time.nanoTime();
  }

  @Override
  public ClientStreamTracer newClientStreamTracer(
      ClientStreamTracer.StreamInfo info, Metadata headers) {
    return new ClientStreamTracer() {
      @Override
      public void outboundHeaders() {
        isSent = true;
      }

      @Override
      public void inboundWireSize(long bytes) {
        heardNanos = time.nanoTime();
      }
    };
  }

  boolean isSent() {
    return isSent;
  }

  /// Runs a step once no byte of the response has arrived for `silence`, unless the call has ended.
  void whenSilent(Duration silence, Runnable step) {
    if (isOver) {
      return;
    }
    var left = silence.minusNanos(time.nanoTime() - heardNanos);
    if (left.compareTo(Duration.ZERO) > 0) {
      timer = time.schedule(left, steps, () -> whenSilent(silence, step));
    } else {
      step.run();
    }
  }

  /// Frees the timer.
  void end() {
    isOver = true;
    timer.cancel();
  }
}
