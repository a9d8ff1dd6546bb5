package sampo.history;

import java.time.Instant;
import java.util.OptionalLong;

/// A time that a [WallClock] has shown.
///
/// @param millis since the epoch
/// @param clock identifies the process that has read the clock; 0 if unknown, as in release 0.3.0
/// @param stepped the sum of the steps that this process had seen by then, in milliseconds
public record ClockReading(long millis, int clock, long stepped) {

  /// A time of an unknown clock.
  public static ClockReading of(long millis) {
    return new ClockReading(millis, 0, 0);
  }

  public Instant time() {
    return Instant.ofEpochMilli(millis);
  }

  /// By how many milliseconds the clock was set forward since an earlier reading, negative if it
  /// was set back. Empty unless one process has made both readings.
  OptionalLong stepSince(ClockReading earlier) {
    return clock != 0 && clock == earlier.clock
        ? OptionalLong.of(stepped - earlier.stepped)
        : OptionalLong.empty();
  }
}
