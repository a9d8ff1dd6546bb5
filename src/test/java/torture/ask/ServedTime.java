package torture.ask;

import java.time.Duration;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.LongStream;

/// The time in which the members served writes: the periods between two successful writes that
/// follow each other soon.
final class ServedTime {

  /// On a busy machine, shorter periods without a write also occur without faults.
  private static final long LONGEST_PERIOD = Duration.ofMillis(500).toNanos();

  /// The served nanoseconds until each successful write.
  private final NavigableMap<Long, Long> served = new TreeMap<>();

  /// @param writes when each successful write ended
  ServedTime(LongStream writes) {
    writes
        .sorted()
        .forEach(end -> {
          var last = served.lastEntry();
          long period = last == null ? Long.MAX_VALUE : end - last.getKey();
          long before = last == null ? 0 : last.getValue();
          served.put(end, before + (period <= LONGEST_PERIOD ? period : 0));
        });
  }

  /// The served time within a period.
  Duration between(long from, long to) {
    return Duration.ofNanos(until(to) - until(from));
  }

  private long until(long time) {
    var last = served.floorEntry(time);
    return last == null ? 0 : last.getValue();
  }
}
