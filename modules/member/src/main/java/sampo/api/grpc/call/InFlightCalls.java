package sampo.api.grpc.call;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import sampo.util.time.Time;

/// The calls in flight, for a graceful shutdown. Finite calls are awaited; endless streams, such as
/// watches, are closed. The servers of a member share one instance. Thread-safe.
public final class InFlightCalls {

  /// How long to wait for connections to close when no call is in flight. Some clients never close
  /// theirs.
  private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(5);

  private final LongAdder finite = new LongAdder();
  private final Set<Runnable> streams = ConcurrentHashMap.newKeySet();
  private final Time time;
  private volatile boolean closing;

  public InFlightCalls(Time time) {
    this.time = time;
  }

  /// Registers a finite call: one that ends with its response.
  void begin() {
    finite.increment();
  }

  /// A finite call has ended.
  void end() {
    finite.decrement();
  }

  /// Registers an endless stream, or a call that may wait without limit.
  ///
  /// @param stop closes it; may be called on any thread
  public void add(Runnable stop) {
    streams.add(stop);
    if (closing) {
      stop.run();
    }
  }

  /// Removes an endless stream that has ended.
  void remove(Runnable stop) {
    streams.remove(stop);
  }

  /// Closes all endless streams, and every one that is opened later.
  public void closeStreams() {
    closing = true;
    streams.forEach(Runnable::run);
  }

  /// Waits until all connections are closed, but at most one second after the last finite call has
  /// ended.
  ///
  /// @param closed whether all connections are closed
  /// @param deadline when to stop waiting in any case, as [Time#nanoTime]
  public void await(BooleanSupplier closed, long deadline) throws InterruptedException {
    long lastBusy = time.nanoTime();
    long now = lastBusy;
    while (!closed.getAsBoolean() && now - deadline < 0 && now - lastBusy < QUIET_NANOS) {
      time.sleep(POLL_INTERVAL);
      // The calls are counted after the time is read, so a pause of the member is not quiet time.
      now = time.nanoTime();
      lastBusy = finite.sum() > 0 ? now : lastBusy;
    }
  }
}
