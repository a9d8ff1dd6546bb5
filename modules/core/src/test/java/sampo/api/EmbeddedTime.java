package sampo.api;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.Executor;
import sampo.fixture.ManualTime;
import sampo.util.time.Time;

/// A [ManualTime] for the handlers of an `EmbeddedChannel`. Its event loop has no thread that could
/// be awaited, so timers run on the thread of the test.
public record EmbeddedTime(ManualTime manual) implements Time {

  @Override
  public long nanoTime() {
    return manual.nanoTime();
  }

  @Override
  public Instant instant() {
    return manual.instant();
  }

  @Override
  public void sleep(Duration duration) {
    throw new AssertionError("an event loop must not sleep");
  }

  @Override
  public Timer schedule(Duration delay, Executor eventLoop, Runnable task) {
    return manual.schedule(delay, Runnable::run, task);
  }
}
