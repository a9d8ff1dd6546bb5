package sampo.raft.impairment;

import java.time.Duration;
import sampo.util.DoublingBackoff;

/// A wait that doubles each time that it is started. It is as short as at first again once it has
/// been over for its longest time. Times are in the units of [System#nanoTime]. Not thread-safe.
final class Backoff {

  private final DoublingBackoff lengths;
  private long started;
  private long length;

  Backoff(Duration first, Duration longest) {
    this.lengths = new DoublingBackoff(first.toNanos(), longest.toNanos());
  }

  void start(long nanos) {
    length = nanos - started > length + lengths.limit() ? lengths.first() : lengths.after(length);
    started = nanos;
  }

  boolean isOver(long nanos) {
    return length == 0 || nanos - started >= length;
  }
}
