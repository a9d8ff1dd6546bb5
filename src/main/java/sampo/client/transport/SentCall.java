package sampo.client.transport;

import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import java.time.Duration;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.Cancellable;

/// Follows the bytes of a call: whether it has left this process, and whether its response is
/// arriving. A write that has not left is safe to send again.
final class SentCall extends ClientStreamTracer.Factory {

  private final LongSupplier nanoTime;
  private final BiFunction<Duration, Runnable, Cancellable> timers;
  private volatile boolean isSent;
  private volatile boolean isOver;
  private volatile Cancellable timer = Cancellable.alreadyCancelled();

  /// The time of the last bytes of the response, or else of the start.
  private volatile long heardNanos;

  /// @param timers runs a step once after a delay
  SentCall(LongSupplier nanoTime, BiFunction<Duration, Runnable, Cancellable> timers) {
    this.nanoTime = nanoTime;
    this.timers = timers;
    this.heardNanos = nanoTime.getAsLong();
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
        heardNanos = nanoTime.getAsLong();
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
    var left = silence.minusNanos(nanoTime.getAsLong() - heardNanos);
    if (left.compareTo(Duration.ZERO) > 0) {
      timer = timers.apply(left, () -> whenSilent(silence, step));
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
