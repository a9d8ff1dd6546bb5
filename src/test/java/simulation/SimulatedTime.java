package simulation;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import sampo.util.time.Time;

/// The [Time] of a simulated member: its own clock, and timers that end with its process.
record SimulatedTime(LongSupplier clock, SimulatedActor.Pace pace) implements Time {

  @Override
  public long nanoTime() {
    return clock.getAsLong();
  }

  @Override
  public Instant instant() {
    return Instant.EPOCH.plusNanos(nanoTime());
  }

  @Override
  public void sleep(Duration duration) {
    throw new UnsupportedOperationException("the simulator has only one thread");
  }

  @Override
  public Timer schedule(Duration delay, Executor executor, Runnable task) {
    var isCanceled = new AtomicBoolean();
    pace.afterOwnTime(
        delay.toNanos(),
        () -> {
          if (!isCanceled.get()) {
            executor.execute(task);
          }
        });
    return () -> isCanceled.set(true);
  }
}
