package sampo.raft.impairment;

import java.time.Duration;

/// A wait that doubles each time that it is started. It is as short as at first again once it has
/// been over for its longest time. Times are in the units of [System#nanoTime]. Not thread-safe.
final class Backoff {

  private final long first;
  private final long longest;
  private long started;
  private long length;

  Backoff(Duration first, Duration longest) {
    this.first = first.toNanos();
    this.longest = longest.toNanos();
  }

  void start(long nanos) {
    length = nanos - started > length + longest ? first : Math.clamp(2 * length, first, longest);
    started = nanos;
  }

  boolean isOver(long nanos) {
    return length == 0 || nanos - started >= length;
  }
}
