package sampo.history;

import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongSupplier;

/// The wall clock of a process. Each reading is compared with the monotonic clock, so a step is
/// measured however long nobody has read the clock. A suspended machine looks like a step forward.
/// Thread-safe.
public final class WallClock {

  /// The largest difference between clocks that does not count as a step.
  static final long SKEW_MILLIS = 2000;

  public static final WallClock SYSTEM =
      new WallClock(
          ThreadLocalRandom.current().nextInt() | 1,
          System::currentTimeMillis,
          () -> System.nanoTime() / 1_000_000);

  private final int id;
  private final LongSupplier wall;
  private final LongSupplier monotonic;

  /// The wall clock minus the monotonic one, at the last reading.
  private long difference;

  private long stepped;

  /// @param id not 0, and different in each process
  /// @param wall in milliseconds, as `monotonic`
  public WallClock(int id, LongSupplier wall, LongSupplier monotonic) {
    this.id = id;
    this.wall = wall;
    this.monotonic = monotonic;
    var _ = read();
    stepped = 0;
  }

  public synchronized ClockReading read() {
    long before;
    long millis;
    // A thread that is stopped between the two clocks would see a step.
    do {
      before = monotonic.getAsLong();
      millis = wall.getAsLong();
    } while (monotonic.getAsLong() - before > SKEW_MILLIS / 4);
    long step = millis - before - difference;
    difference += step;
    stepped += Math.abs(step) > SKEW_MILLIS ? step : 0;
    return new ClockReading(millis, id, stepped);
  }
}
