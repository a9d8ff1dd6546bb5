package simulation;

import java.util.PriorityQueue;

/// Virtual time. Tasks run in the order of their times; tasks of the same time run in the order in
/// which they were scheduled.
public final class EventQueue {

  private record Item(long time, long sequence, Runnable task) implements Comparable<Item> {
    @Override
    public int compareTo(Item other) {
      var byTime = Long.compare(time, other.time);
      return byTime != 0 ? byTime : Long.compare(sequence, other.sequence);
    }
  }

  private final PriorityQueue<Item> items = new PriorityQueue<>();
  private long now;
  private long sequence;

  /// The virtual time, in nanoseconds since the start of the run.
  public long now() {
    return now;
  }

  public void after(long nanos, Runnable task) {
    items.add(new Item(now + Math.max(0, nanos), sequence++, task));
  }

  /// Runs all tasks that are due up to the given time, and sets the clock to it.
  public void runUntil(long time) {
    while (!items.isEmpty() && items.peek().time() <= time) {
      var item = items.remove();
      now = item.time();
      item.task().run();
    }
    now = Math.max(now, time);
  }
}
