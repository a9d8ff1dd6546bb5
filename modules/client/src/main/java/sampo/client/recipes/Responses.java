package sampo.client.recipes;

import java.util.concurrent.atomic.LongAdder;

/// Counts the responses to the reads and writes of a client, which tell a busy cluster from a
/// silent one. Thread-safe.
public final class Responses {

  private final LongAdder all = new LongAdder();
  private final LongAdder toLocks = new LongAdder();

  public void count(boolean isToLock) {
    all.increment();
    if (isToLock) {
      toLocks.increment();
    }
  }

  public long all() {
    return all.sum();
  }

  /// Only those to the writes of locks and elections.
  public long toLocks() {
    return toLocks.sum();
  }
}
