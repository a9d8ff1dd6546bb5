package simulation;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import sampo.util.time.Time;

/// The [Time] of a simulated member: its own clock, and timers that end with its process.
record SimulatedTime(LongSupplier clock, InstantSource wall, SimulatedActor.Pace pace)
    implements Time {

  /// With a wall clock that shows the monotonic one.
  SimulatedTime(LongSupplier clock, SimulatedActor.Pace pace) {
    this(clock, () -> Instant.EPOCH.plusNanos(clock.getAsLong()), pace);
  }

  @Override
  public long nanoTime() {
    return clock.getAsLong();
  }

  @Override
  public Instant instant() {
    return wall.instant();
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
